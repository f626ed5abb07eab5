package dev.gyre.replica.client;

import dev.gyre.core.Outcome;
import java.time.Duration;

/** The time to wait for a member. It grows while no member answers in time, because they may all be merely slow. */
final class AttemptTimeout {
    /** Each member of a usual group gets one attempt before the time doubles. */
    private static final int ATTEMPTS_PER_DOUBLING = 3;

    /** An attempt that was lost in an outage delays the recovery by its whole timeout. */
    private static final int MAX_DOUBLINGS = 2;

    private final Duration usual;
    private int timeouts;

    AttemptTimeout(Duration usual) {
        this.usual = usual;
    }

    Duration next() {
        return timeouts < ATTEMPTS_PER_DOUBLING
                ? usual
                : usual.multipliedBy(1L << Math.min(timeouts / ATTEMPTS_PER_DOUBLING, MAX_DOUBLINGS));
    }

    /** Takes note of the outcome of an attempt, and of how long it has taken. */
    void ended(Outcome<?> outcome, long nanos) {
        if (nanos < usual.toNanos()) {
            timeouts = 0;
        } else if (outcome instanceof Outcome.Unknown) {
            timeouts++;
        }
    }
}
