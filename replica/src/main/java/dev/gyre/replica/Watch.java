package dev.gyre.replica;

import dev.gyre.core.RpcError;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A subscription to the events of a machine. It is thread-safe.
 *
 * @see ReplicaClient#watch
 */
public interface Watch extends AutoCloseable {
    /**
     * Returns the index up to which the listener has received all events. A new watch that starts after this index
     * continues without a gap. During a call of the listener, the events of the current command do not count yet.
     */
    long index();

    /**
     * Returns a future that completes when the watch has ended. It completes normally after {@link #close}, and
     * otherwise exceptionally: with the listener's exception, or with an {@link RpcError} if the client is closed,
     * access is denied, the watching replica is no longer a member, or the
     * {@linkplain ReplicaProtocol#EVENTS_DISCARDED events are no longer retained}, as after a restore.
     */
    CompletableFuture<Void> ended();

    /**
     * Returns the time since a member has last answered the watch. It stays below about five seconds while the group is
     * reachable and the listener keeps up. A watch outlasts any outage, so this shows whether its view is current.
     *
     * @since 0.3.0
     */
    default Duration silence() {
        return Duration.ZERO;
    }

    /** Ends the watch, after the listener has received the remaining events of the current command. It does not wait. */
    @Override
    void close();
}
