package dev.gyre.stream.stage;

import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.operator.IdleTimers;
import java.util.List;

/** Measures for how long all input of a stage has been idle, and fires the stage's timers accordingly. */
final class SilenceClock {
    /** The least time between two firings. It paces a timer that sets itself to a time that has already passed. */
    private static final long RESOLUTION_NANOS = 50_000_000;

    private final List<IdleTimers> operators;
    private long sinceNanos;
    private long dueNanos = Long.MAX_VALUE;

    /** Creates a clock for {@code operators}, which are listed from upstream to downstream. */
    SilenceClock(List<IdleTimers> operators) {
        this.operators = operators;
    }

    /** Starts to measure, because the last input has become idle. */
    void start(long nowNanos) {
        sinceNanos = nowNanos;
        timersChanged();
    }

    /** Notes that there may be an earlier timer than any that is known. */
    void timersChanged() {
        dueNanos = operators.isEmpty() ? Long.MAX_VALUE : sinceNanos;
    }

    /** Returns when {@link #fire} is due if the silence lasts, or {@link Long#MAX_VALUE} for never. */
    long dueNanos() {
        return dueNanos;
    }

    void fire(long nowNanos) {
        long silence = nowNanos - sinceNanos;
        long next = Long.MAX_VALUE;
        for (var operator : operators) {
            next = Math.min(next, operator.fireAfter(silence));
        }
        dueNanos =
                next == Long.MAX_VALUE ? next : EventTime.plus(sinceNanos, Math.max(next, silence + RESOLUTION_NANOS));
    }
}
