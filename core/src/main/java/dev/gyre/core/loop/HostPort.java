package dev.gyre.core.loop;

import dev.gyre.core.Authorizer;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.FileWork;
import dev.gyre.core.Monitoring;
import dev.gyre.core.PeerDirectory;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import dev.gyre.core.codec.IncomingMessage;
import dev.gyre.core.codec.PayloadTypes;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The facilities that a host provides to a {@link NodeLoop}. All methods except {@link #isNodeThread} are called on the
 * node's thread.
 */
public interface HostPort {
    /** Returns monotonic time in nanoseconds, from an arbitrary origin. */
    long nowNanos();

    /** See {@link dev.gyre.core.NodeContext#wallClockNanos}. */
    long wallClockNanos();

    /**
     * Has {@link NodeLoop#perform} called with {@code action} later, unless the node stops first. In a real host, any
     * thread may call this.
     */
    void performLater(Runnable action);

    /** Returns the node's random generator. */
    RandomGenerator random();

    /**
     * Returns the id of the node's first request, at least 1. A restarted node must not reuse ids, or a late reply to
     * an old request could be mistaken for the reply to a new one.
     */
    default long firstMessageId() {
        return 1;
    }

    /**
     * Sends a message without waiting for the receiver.
     *
     * @param types the protocol of the payload
     * @throws IllegalArgumentException if the payload is not part of that protocol or cannot be serialized
     */
    <M> void send(String dest, OptionalLong msgId, OptionalLong inReplyTo, M payload, PayloadTypes<M> types);

    /** See {@link dev.gyre.core.NodeContext#memoryBytes}. */
    default long memoryBytes() {
        return 1L << 30;
    }

    /** See {@link dev.gyre.core.NodeContext#maxMessageBytes}. */
    default int maxMessageBytes() {
        return Integer.MAX_VALUE;
    }

    /**
     * Returns the node's files. The host must complete each sync either immediately or through
     * {@link NodeLoop#perform}.
     *
     * @throws dev.gyre.core.StorageException if the storage cannot be opened
     */
    Storage storage();

    /**
     * Implements {@link StorageFile#background} for a file of {@link #storage}. Real hosts run the work on another
     * thread.
     */
    default <T> Promise<T> background(StorageFile file, FileWork<T> work) {
        return file.background(work);
    }

    /**
     * Runs blocking work off the node's thread. The host must complete the promise through {@link NodeLoop#perform}.
     *
     * @param request the payload of the current request, if any, whose memory is retained until the work finishes
     * @return the promise of the result, which fails immediately if too much work is pending
     */
    <T> Promise<T> background(Callable<T> work, @Nullable Object request);

    /** Runs {@link VitalWork}, and otherwise acts like {@link #background(Callable, Object)}. */
    default <T> Promise<T> vitalBackground(Callable<T> work, @Nullable Object request) {
        return background(work, request);
    }

    /** See {@link dev.gyre.core.NodeContext#monitoring}. */
    default Monitoring monitoring() {
        return Monitoring.NONE;
    }

    /** Returns the host's addresses of peers. The node's loop tracks membership itself. */
    default PeerDirectory peers() {
        return PeerDirectory.NONE;
    }

    /** Returns whether the host knows that an id belongs to a node, such as one of another role, even if it looks like a client's. */
    default boolean knowsNode(String id) {
        return false;
    }

    /** Recommends another node to a client, if the host and the client support that. */
    default void recommend(String client, String node) {}

    /** Receives the numbers by which the clients of a real network recognize this node's cluster and groups. */
    default void identifyBy(GroupNumbers numbers) {}

    /** Returns the authorizer for requests of clients. */
    default Authorizer authorizer() {
        return Authorizer.BY_ROLE;
    }

    /** Returns whether the host has client authentication configured, and so does not trust anonymous clients. */
    default boolean authenticatesClients() {
        return false;
    }

    /** See {@link dev.gyre.core.NodeContext#gauge}. */
    default void gauge(String name, String which, double value) {}

    /** Returns whether the caller is on the node's thread. */
    default boolean isNodeThread() {
        return true;
    }

    /** Called before each signal is delivered. A simulator throws here to stop a node that signals itself without end. */
    default void beforeSignal() {}

    /** Called after an unexpected exception from the service has been logged. */
    default void failed(Throwable failure) {}

    /** Called when a service has been embedded in the node's own. */
    default void embedded(Class<?> protocol, Object service) {}

    /**
     * Called after the node has refused a message, or could not read a reply.
     *
     * @param code {@link ErrorCode#MALFORMED_REQUEST} for an unreadable message of either kind, or else the code of the refusal
     */
    default void refused(IncomingMessage message, ErrorCode code, String reason) {}

    /** Called after an unexpected exception from background work has been logged. */
    default void backgroundFailed(Throwable failure) {}

    /** Returns the observer of the node's loop, which asks for it once, in its constructor. */
    default LoopObserver observer() {
        return LoopObserver.NONE;
    }

    /** Returns the observer of the node's callbacks, if there is one. The loop asks for it once, in its constructor. */
    default @Nullable CallbackObserver callbackObserver() {
        return null;
    }
}
