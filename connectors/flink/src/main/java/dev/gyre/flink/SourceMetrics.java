package dev.gyre.flink;

import dev.gyre.stream.api.Lag;
import dev.gyre.stream.stage.SourceSample;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import org.apache.flink.metrics.groups.SourceReaderMetricGroup;
import org.apache.flink.runtime.metrics.MetricNames;

/**
 * The metrics of one subtask of a source. A gauge of the lag exists only once the source has measured it in that unit,
 * because Flink's autoscaler would take a zero for a source that has caught up.
 */
final class SourceMetrics {
    private static final String PENDING_MILLIS = "pendingMillis";
    private static final String UNREACHABLE = "unreachablePartitions";

    private final SourceReaderMetricGroup group;
    private final TreeSet<String> registered = new TreeSet<>();
    /** The latest sample, which the threads of Flink's reporters read. */
    private volatile SourceSample latest = new SourceSample(0, 0, Lag.UNKNOWN, List.of());

    SourceMetrics(SourceReaderMetricGroup group) {
        this.group = group;
        group.gauge(UNREACHABLE, () -> latest.unreachable());
    }

    /** Counts the records of a {@link StageMessage.FromSource}, which Flink has counted as one record emitted. */
    void emitted(long records) {
        group.getIOMetricGroup().getNumRecordsInCounter().inc(records);
        group.getIOMetricGroup().getNumRecordsOutCounter().inc(records - 1);
    }

    void update(SourceSample sample) {
        latest = sample;
        if (sample.lag().records().isPresent() && registered.add(MetricNames.PENDING_RECORDS)) {
            group.setPendingRecordsGauge(() -> latest.lag().records().orElse(0));
        }
        if (sample.lag().bytes().isPresent() && registered.add(MetricNames.PENDING_BYTES)) {
            group.setPendingBytesGauge(() -> latest.lag().bytes().orElse(0));
        }
        if (sample.lag().time().isPresent() && registered.add(PENDING_MILLIS)) {
            group.gauge(
                    PENDING_MILLIS,
                    () -> latest.lag().time().orElse(Duration.ZERO).toMillis());
        }
    }
}
