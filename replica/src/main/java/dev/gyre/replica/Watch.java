package dev.gyre.replica;

import dev.gyre.core.RpcError;
import java.util.concurrent.CompletableFuture;

/**
 * A subscription to the events of a machine. It is thread-safe.
 *
 * @see ReplicaClient#watch
 */
public interface Watch extends AutoCloseable {
    /**
     * Returns the index up to which the listener has received all events. A new watch that starts after this index
     * continues without a gap. During a call of the listener, the events of the current entry do not count yet.
     */
    long index();

    /**
     * Returns a future that completes when the watch has ended. It completes normally after {@link #close}, and
     * otherwise exceptionally: with the listener's exception, or with an {@link RpcError} if the client is closed,
     * access is denied, or the {@linkplain ReplicaProtocol#EVENTS_DISCARDED events are no longer retained}.
     */
    CompletableFuture<Void> ended();

    /** Ends the watch, after the listener has received the remaining events of the current entry. It does not wait. */
    @Override
    void close();
}
