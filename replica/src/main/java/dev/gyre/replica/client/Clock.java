package dev.gyre.replica.client;

import java.time.Duration;

/** A monotonic clock with timers. */
public interface Clock {
    long nowNanos();

    /** Runs an action after a delay, and returns the action that cancels it. */
    Runnable after(Duration delay, Runnable action);
}
