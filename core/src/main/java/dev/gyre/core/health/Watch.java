package dev.gyre.core.health;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * The progress of one {@link Part}. The watched code only records when its current piece of work began. Whoever asks
 * compares that with the clock, so a stall shows although the code that has stalled can do nothing. Thread-safe.
 */
public final class Watch {
    private static final long IDLE = Long.MIN_VALUE;

    private final Part part;
    private final String component;
    private final LongSupplier clockNanos;
    private final long stallTimeoutNanos;
    private final long limitNanos;
    private final LongFunction<String> description;
    private volatile long sinceNanos = IDLE;

    Watch(
            Part part,
            String component,
            LongSupplier clockNanos,
            long stallTimeoutNanos,
            long minLimitNanos,
            LongFunction<String> description) {
        this.part = part;
        this.component = component;
        this.clockNanos = clockNanos;
        this.stallTimeoutNanos = stallTimeoutNanos;
        this.limitNanos = Math.max(minLimitNanos, part.limitNanos(stallTimeoutNanos));
        this.description = description;
    }

    /** Records that a piece of work begins, which ends any earlier one. */
    public void begin() {
        sinceNanos = clockNanos.getAsLong();
    }

    /** Records that there is no work. */
    public void end() {
        sinceNanos = IDLE;
    }

    /**
     * Records a sample of a part that is polled.
     *
     * @param hasProgressed whether any work has been completed since the previous sample
     */
    public void sample(boolean hasWork, boolean hasProgressed) {
        if (!hasWork) {
            end();
        } else if (hasProgressed || sinceNanos == IDLE) {
            begin();
        }
    }

    public long limitNanos() {
        return limitNanos;
    }

    Part part() {
        return part;
    }

    /** Returns how long the current piece of work has taken if that exceeds the limit, and otherwise 0. */
    long stalledNanos() {
        long since = sinceNanos;
        long nanos = since == IDLE ? 0 : clockNanos.getAsLong() - since;
        return nanos >= limitNanos ? nanos : 0;
    }

    Optional<Finding> finding() {
        long nanos = stalledNanos();
        return nanos == 0
                ? Optional.empty()
                : Optional.of(new Finding(
                        component,
                        part.severityAfter(nanos, stallTimeoutNanos),
                        part.stall().problem(description.apply(TimeUnit.NANOSECONDS.toSeconds(nanos)))));
    }
}
