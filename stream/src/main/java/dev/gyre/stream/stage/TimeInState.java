package dev.gyre.stream.stage;

import java.util.function.LongSupplier;

/** A stopwatch that adds up the time during which a condition holds. It reads the clock only when that changes. */
final class TimeInState {
    private boolean holds;
    private long sinceNanos;
    private long totalNanos;

    /** Records whether the condition holds from now on. */
    void set(boolean holdsNow, LongSupplier clock) {
        if (holdsNow != holds) {
            long nowNanos = clock.getAsLong();
            totalNanos = totalNanos(nowNanos);
            sinceNanos = nowNanos;
            holds = holdsNow;
        }
    }

    boolean holds() {
        return holds;
    }

    long totalNanos(long nowNanos) {
        return holds ? totalNanos + nowNanos - sinceNanos : totalNanos;
    }
}
