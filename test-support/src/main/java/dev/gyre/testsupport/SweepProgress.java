package dev.gyre.testsupport;

import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Counts the seeds that a sweep has passed, and reports their number once a minute. It is thread-safe. */
final class SweepProgress {
    private static final long INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    private final String test;
    private final int total;
    private final LongSupplier clock;
    private final Consumer<String> out;
    private long reportedAtNanos;
    private int passed;

    /**
     * Starts counting.
     *
     * @param clock returns the time in nanoseconds
     * @param out receives the reports
     */
    SweepProgress(String test, int total, LongSupplier clock, Consumer<String> out) {
        this.test = test;
        this.total = total;
        this.clock = clock;
        this.out = out;
        this.reportedAtNanos = clock.getAsLong();
    }

    synchronized void seedPassed() {
        passed++;
        long now = clock.getAsLong();
        if (now - reportedAtNanos >= INTERVAL_NANOS) {
            reportedAtNanos = now;
            out.accept(String.format(Locale.ROOT, "%s: %,d of %,d seeds have passed", test, passed, total));
        }
    }
}
