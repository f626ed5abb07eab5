package dev.gyre.core.loop;

import dev.gyre.core.Authorizer;
import dev.gyre.core.FileWork;
import dev.gyre.core.Monitoring;
import dev.gyre.core.PeerDirectory;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import dev.gyre.core.codec.PayloadTypes;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** What a host supplies to a {@link NodeLoop}. Called on the node's thread. */
public interface HostPort {
    /** The time since some fixed moment, in nanoseconds; never goes backwards. */
    long nowNanos();

    /** The node's random numbers. */
    RandomGenerator random();

    /**
     * The number of the first request that the node sends, at least 1. A node that starts again does not use the numbers of its
     * earlier life: a late reply to one of those must not pass for the reply to a new request.
     */
    default long firstMessageId() {
        return 1;
    }

    /**
     * Sends a message. Never blocks for the receiver's sake.
     *
     * @param types the protocol that the payload belongs to
     * @throws IllegalArgumentException when the payload is not of that protocol or cannot be written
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
     * The node's files. What a sync sets off is to be run by {@link NodeLoop#perform}, or at once.
     *
     * @throws dev.gyre.core.StorageException when there is no disk, or it cannot be used
     */
    Storage storage();

    /** Does a work on a file of {@link #storage}: see {@link StorageFile#background}. Hosts with threads do it on one of those. */
    default <T> Promise<T> background(StorageFile file, FileWork<T> work) {
        return file.background(work);
    }

    /**
     * Does work that may block, while the node goes on. What its end sets off is to be run by {@link NodeLoop#perform}.
     *
     * @param request the payload of the request that it is for, if there is one: it is held until the work is done
     * @return failed, when there is no room for more
     */
    <T> Promise<T> background(Callable<T> work, @Nullable Object request);

    /** See {@link dev.gyre.core.NodeContext#monitoring}. */
    default Monitoring monitoring() {
        return Monitoring.NONE;
    }

    /** Returns the host's addresses of peers. The node's loop tracks membership itself. */
    default PeerDirectory peers() {
        return PeerDirectory.NONE;
    }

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

    /** Whether this is the node's thread. */
    default boolean isNodeThread() {
        return true;
    }

    /** Is told of an exception from a step that is no answer: a defect of the service, which has been logged. */
    default void failed(Throwable failure) {}
}
