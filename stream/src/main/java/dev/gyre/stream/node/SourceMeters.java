package dev.gyre.stream.node;

import dev.gyre.core.Monitoring;
import dev.gyre.stream.control.SourceStatus;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.DoubleConsumer;
import java.util.function.LongConsumer;

/** The meters of one source. A gauge of the lag exists only from the time that the source reports it in that unit. */
public final class SourceMeters {
    private static final double MILLIS_PER_SECOND = 1000;

    private final Monitoring monitoring;
    private final String source;
    private final LongConsumer records;
    private final TreeMap<String, DoubleConsumer> gauges = new TreeMap<>();
    private long counted;

    public SourceMeters(Monitoring monitoring, String source) {
        this.monitoring = monitoring;
        this.source = source;
        this.records = monitoring.counter("source_records", "Records that the source has emitted.", source);
    }

    /** Sets the meters to the values of {@code status}. */
    public void update(SourceStatus status) {
        records.accept(status.records() - counted);
        counted = status.records();
        set("source_partitions", "Partitions that are being read.", status.partitions());
        set("source_unreachable_partitions", "Partitions that cannot be read.", status.unreachablePartitions());
        double unknown = status.partitions() == 0 ? 0 : Double.NaN;
        setLag("source_lag_records", "Records that have not been emitted yet.", status.lagRecords(), 1, unknown);
        setLag("source_lag_bytes", "Bytes that have not been emitted yet.", status.lagBytes(), 1, unknown);
        setLag(
                "source_lag_seconds",
                "How far the slowest partition is behind its newest record.",
                status.lagMillis(),
                MILLIS_PER_SECOND,
                unknown);
    }

    private void setLag(String name, String help, Optional<Long> lag, double divisor, double unknown) {
        if (lag.isPresent() || gauges.containsKey(name)) {
            set(name, help, lag.map(value -> value / divisor).orElse(unknown));
        }
    }

    private void set(String name, String help, double value) {
        gauges.computeIfAbsent(name, absent -> monitoring.gauge(name, help, source))
                .accept(value);
    }
}
