package dev.gyre.replica.client;

import dev.gyre.core.Promise;
import dev.gyre.replica.ReplicaProtocol;
import java.time.Duration;

/** The way from a client to the replicas, and the client's clock. Everything runs on one thread. */
public interface Transport {
    /** Sends a request to one member, and moves on to another member if this one fails to serve it. */
    Promise<ReplicaProtocol> call(ReplicaProtocol request, Duration timeout);

    /** Runs an action after a delay, and returns the action that cancels it. */
    Runnable after(Duration delay, Runnable action);
}
