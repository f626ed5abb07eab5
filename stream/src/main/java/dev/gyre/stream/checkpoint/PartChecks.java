package dev.gyre.stream.checkpoint;

import dev.gyre.stream.control.Report;
import java.time.Duration;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The leader's schedule for {@linkplain SnapshotParts#verify looking up} the objects that workers report.
 *
 * <p>A lookup shows that the worker writes to the store that the leader sees, and that nobody has deleted an object which its
 * part refers to. In a bucket each lookup is a request that is paid for, and a part may refer to nine objects. There, a
 * worker's parts are looked up in each new generation, and then once a minute.
 */
public final class PartChecks {
    private static final Duration BUCKET_INTERVAL = Duration.ofMinutes(1);

    private record Check(long generation, long atNanos) {}

    private final SnapshotParts parts;
    private final BooleanSupplier isInBucket;
    private final LongSupplier clock;

    /** By worker, the last lookup that has succeeded. */
    private final TreeMap<Integer, Check> passed = new TreeMap<>();

    public PartChecks(SnapshotParts parts, BooleanSupplier isInBucket, LongSupplier clock) {
        this.parts = parts;
        this.isInBucket = isInBucket;
        this.clock = clock;
    }

    /** Passes a report on, or in its place one of a failed snapshot. */
    public void verify(int worker, Report report, Consumer<Report> onVerified) {
        var last = passed.get(worker);
        boolean isDue = report instanceof Report.SnapshotTaken taken
                && (!isInBucket.getAsBoolean()
                        || last == null
                        || last.generation != taken.generation()
                        || clock.getAsLong() - last.atNanos >= BUCKET_INTERVAL.toNanos());
        if (!isDue) {
            onVerified.accept(report);
            return;
        }
        parts.verify(report, verified -> {
            if (verified instanceof Report.SnapshotTaken taken) {
                passed.put(worker, new Check(taken.generation(), clock.getAsLong()));
            }
            onVerified.accept(verified);
        });
    }
}
