package dev.gyre.stream.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Monitoring;
import dev.gyre.stream.api.Lag;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.control.SourceStatus;
import dev.gyre.stream.metrics.JobMetrics;
import dev.gyre.stream.metrics.PartitionMetrics;
import dev.gyre.stream.metrics.SnapshotMetrics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.DoubleConsumer;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JobMetersTest {
    private final Map<String, Double> exported = new TreeMap<>();
    private final JobMeters meters = new JobMeters(new Recording(exported, ""), "job");

    /** Keeps each value under the meter's name, followed by its partition if it has one. */
    private record Recording(Map<String, Double> values, String partition) implements Monitoring {
        @Override
        public Monitoring withMeterLabel(String label, String value) {
            return label.equals("partition") ? new Recording(values, " " + value) : this;
        }

        @Override
        public DoubleConsumer gauge(String name, String help, String which) {
            return value -> values.put(name + partition, value);
        }

        @Override
        public LongConsumer counter(String name, String help, String which) {
            return increment -> values.merge(name + partition, (double) increment, Double::sum);
        }

        @Override
        public void unregisterMeter(String name, String which) {
            values.remove(name + partition);
        }
    }

    private static PartitionMetrics partition(String name, long records, long lag) {
        return new PartitionMetrics(
                "in", name, records, 0, Optional.of(lag), Optional.empty(), Optional.empty(), Optional.empty());
    }

    private static Measurements of(List<PartitionMetrics> partitions) {
        return new Measurements(partitions, List.of(), List.of(), List.of());
    }

    private void update(Lag lag, PartitionMetrics... partitions) {
        var snapshots = new SnapshotMetrics(0, 0, Optional.empty(), Optional.empty(), 0);
        meters.update(
                new JobSummary("job", JobPhase.RUNNING, 1, 2, 1, 0, 0, snapshots, Optional.empty())
                        .with(List.of(SourceStatus.of("in", partitions.length, 0, 0, 0, lag)), of(List.of(partitions))),
                List.of());
    }

    @Test
    void metersOfAPartitionDisappearWithItAndItsCounterSurvivesARecovery() {
        update(Lag.UNKNOWN, partition("a", 10, 1), partition("b", 20, 2));
        update(Lag.UNKNOWN, partition("b", 25, 3));
        update(Lag.UNKNOWN, partition("b", 4, 3));

        assertThat(exported)
                .containsEntry("partition_records b", 29.0)
                .containsEntry("partition_lag_records b", 3.0)
                .doesNotContainKeys("partition_records a", "partition_lag_records a");
    }

    @Test
    void lagOfASourceIsExportedOnlyInUnitsThatItHasReportedAndIsZeroWithoutPartitions() {
        update(Lag.ofBytes(7), partition("a", 0, 0));
        assertThat(exported).containsEntry("source_lag_bytes", 7.0).doesNotContainKey("source_lag_records");

        update(Lag.UNKNOWN);
        assertThat(exported).containsEntry("source_lag_bytes", 0.0);
    }

    @Test
    void partitionThatTwoWorkersReportIsListedOnce() {
        var sum = Measurements.sum(List.of(of(List.of(partition("a", 900, 5))), of(List.of(partition("a", 3, 2)))));

        assertThat(sum.partitions()).containsExactly(partition("a", 3, 2));
    }

    @Test
    void ofManyPartitionsOnlyThoseWithTheLargestLagAreListed() {
        var many = IntStream.range(0, 1000).mapToObj(lag -> partition("p" + lag, 0, lag));

        assertThat(Measurements.sum(List.of(of(many.toList()))).partitions())
                .hasSize(JobMetrics.MAX_PARTITIONS)
                .allMatch(partition -> partition.lagRecords().orElseThrow() >= 1000 - JobMetrics.MAX_PARTITIONS);
    }
}
