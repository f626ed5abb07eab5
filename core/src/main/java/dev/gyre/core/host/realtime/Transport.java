package dev.gyre.core.host.realtime;

import dev.gyre.core.Authorizer;
import dev.gyre.core.Monitoring;
import dev.gyre.core.PeerDirectory;
import dev.gyre.core.codec.IncomingMessage;
import dev.gyre.core.codec.PayloadTypes;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** How messages come to a node and leave it: all in which hosts with real time differ. Called on the node's thread. */
public interface Transport {
    /** The next message that has come, if there is one: most often the next of the node's {@link Inbox}. */
    @Nullable IncomingMessage poll();

    /**
     * Sends a message, or keeps it until {@link #flush}. Never blocks for the receiver's sake.
     *
     * @param types the protocol that the payload belongs to
     * @throws IllegalArgumentException when the payload is not of that protocol or cannot be written
     */
    <M> void send(String dest, OptionalLong msgId, OptionalLong inReplyTo, M payload, PayloadTypes<M> types);

    /**
     * Sends what was kept, if it is much or has waited for long. Called after each event, so it has to cost next to nothing.
     *
     * @throws java.io.UncheckedIOException when nobody can get anything of this node any more: it ends
     */
    void flushIfDue();

    /**
     * Sends all that was kept: at the end of each turn, and so before the node sleeps.
     *
     * @throws java.io.UncheckedIOException when nobody can get anything of this node any more: it ends
     */
    void flush();

    /** No more messages are to come: the node is about to end. It still takes those that are there, and sends. */
    void disconnect();

    /**
     * The number of the node's first request: not one that an earlier life of the node has used, since a late reply to that must not pass for the reply to a new request.
     *
     * @param random the node's random numbers
     */
    default long firstMessageId(RandomGenerator random) {
        // Far from those of other processes that had this node's name, and exact in any JSON library.
        return 1 + (random.nextLong(1L << 30) << 20);
    }

    /** See {@link dev.gyre.core.NodeContext#maxMessageBytes}. */
    default int maxMessageBytes() {
        return Integer.MAX_VALUE;
    }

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

    /** Is told of an exception from a step that is no answer: a defect of the service, which has been logged. */
    default void failed(Throwable failure) {}
}
