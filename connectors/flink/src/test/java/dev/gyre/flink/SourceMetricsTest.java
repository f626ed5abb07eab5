package dev.gyre.flink;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.api.Lag;
import dev.gyre.stream.stage.SourceSample;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.metrics.Gauge;
import org.apache.flink.metrics.groups.UnregisteredMetricsGroup;
import org.apache.flink.runtime.metrics.groups.InternalSourceReaderMetricGroup;
import org.junit.jupiter.api.Test;

class SourceMetricsTest {
    private final TreeMap<String, Gauge<?>> gauges = new TreeMap<>();

    private Map<String, Object> values() {
        var values = new TreeMap<String, Object>();
        gauges.forEach((name, gauge) -> values.put(name, gauge.getValue()));
        return values;
    }

    @Test
    void lagAppearsInTheUnitsThatTheSourceHasMeasured() {
        var metrics = new SourceMetrics(InternalSourceReaderMetricGroup.mock(new UnregisteredMetricsGroup() {
            @Override
            public <T, G extends Gauge<T>> G gauge(String name, G gauge) {
                gauges.put(name, gauge);
                return gauge;
            }
        }));

        metrics.update(new SourceSample(3, 1, Lag.ofRecords(7), List.of()));
        assertThat(values())
                .containsEntry("unreachablePartitions", 1)
                .containsEntry("pendingRecords", 7L)
                .doesNotContainKeys("pendingBytes", "pendingMillis");

        var lag = Lag.ofRecords(2).plus(Lag.ofBytes(50)).plus(Lag.ofTime(Duration.ofSeconds(3)));
        metrics.update(new SourceSample(3, 0, lag, List.of()));
        assertThat(values())
                .containsEntry("pendingRecords", 2L)
                .containsEntry("pendingBytes", 50L)
                .containsEntry("pendingMillis", 3_000L);
    }
}
