package dev.gyre.replica.client;

import dev.gyre.core.Promise;
import dev.gyre.replica.wire.Wire;
import java.time.Duration;

/** The way from a client to the replicas, and the client's clock. Everything runs on one thread. */
public interface Transport {
    /** Sends a request to one member, and moves on to another member if this one fails to serve it. */
    Promise<Wire> call(Wire.Request request, Duration timeout);

    /** Runs an action after a delay, and returns the action that cancels it. */
    Runnable after(Duration delay, Runnable action);

    /** Runs an action after the current one. */
    void soon(Runnable action);

    /** Returns the time of a monotonic clock. */
    long nowNanos();
}
