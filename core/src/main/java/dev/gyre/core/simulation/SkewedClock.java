package dev.gyre.core.simulation;

import java.time.Duration;

/**
 * A node's clock, which maps the timeline through an offset and a rate. It is immutable: a change returns a new clock
 * that continues from the current reading, so the node's time never goes backwards.
 */
final class SkewedClock {
    /** The time of day at which every simulation begins, 2025-01-01T00:00:00Z, in nanoseconds since 1970. */
    static final long START_OF_RUN_NANOS = 1_735_689_600_000_000_000L;

    private final StepTime time;
    private final long sinceNanos;
    private final long shownNanos;
    private final double rate;

    SkewedClock(StepTime time) {
        this(time, 0, 1);
    }

    private SkewedClock(StepTime time, long shownNanos, double rate) {
        this.time = time;
        this.sinceNanos = time.nowNanos();
        this.shownNanos = rate == 1 && shownNanos == 0 ? sinceNanos : shownNanos;
        this.rate = rate;
    }

    SkewedClock changed(Duration jump, double newRate) {
        if (!(newRate > 0) || jump.isNegative()) {
            throw new IllegalArgumentException(
                    "a clock's jump must not be negative and its rate must be positive, but they were " + jump + " and "
                            + newRate);
        }
        return new SkewedClock(time, nowNanos() + jump.toNanos(), newRate);
    }

    SkewedClock jumped(Duration jump) {
        return changed(jump, rate);
    }

    long nowNanos() {
        return shownNanos + scaled(time.nowNanos() - sinceNanos, rate);
    }

    /** Returns the time on the timeline at which this clock reads at least {@code nanos}. */
    long whenItShows(long nanos) {
        long at = sinceNanos + scaled(nanos - shownNanos, 1 / rate);
        return shownNanos + scaled(at - sinceNanos, rate) >= nanos ? at : at + Math.max(1, (long) (2 / rate));
    }

    private static long scaled(long nanos, double factor) {
        return factor == 1 ? nanos : (long) (nanos * factor);
    }
}
