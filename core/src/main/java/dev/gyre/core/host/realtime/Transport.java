package dev.gyre.core.host.realtime;

import dev.gyre.core.Authorizer;
import dev.gyre.core.PeerDirectory;
import dev.gyre.core.codec.IncomingMessage;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.health.Health;
import dev.gyre.core.health.HealthSource;
import dev.gyre.core.loop.GroupNumbers;
import dev.gyre.core.loop.HostPort;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The part of a real-time host that receives and sends messages. Its methods are called on the node's thread. */
public interface Transport {
    /** Returns the next incoming message, usually from the node's {@link Inbox}, or null if there is none. */
    @Nullable IncomingMessage poll();

    /**
     * Sends a message, or buffers it until {@link #flush}, without waiting for the receiver.
     *
     * @param types the protocol of the payload
     * @throws IllegalArgumentException if the payload is not part of that protocol or cannot be serialized
     */
    <M> void send(String dest, OptionalLong msgId, OptionalLong inReplyTo, M payload, PayloadTypes<M> types);

    /**
     * Sends the buffered messages if there are many or they have waited long. It is called after every event, so it
     * must be cheap.
     *
     * @throws java.io.UncheckedIOException if the output has failed permanently, which stops the node
     */
    void flushIfDue();

    /**
     * Sends all buffered messages. It is called at the end of every turn, and thus before the node sleeps.
     *
     * @throws java.io.UncheckedIOException if the output has failed permanently, which stops the node
     */
    void flush();

    /** Stops accepting messages because the node is shutting down. The node may still poll queued messages and send. */
    void disconnect();

    /**
     * Returns the id of the node's first request. It must differ from the ids of earlier incarnations, or a late reply
     * to an old request could be mistaken for the reply to a new one.
     */
    default long firstMessageId(RandomGenerator random) {
        // A random start makes collisions unlikely, and stays below 2^53 so that every JSON library reads it exactly.
        return 1 + (random.nextLong(1L << 30) << 20);
    }

    /** See {@link dev.gyre.core.NodeContext#maxMessageBytes}. */
    default int maxMessageBytes() {
        return Integer.MAX_VALUE;
    }

    /** Returns the receiver of the node's meters and health. The node calls this once. */
    default HealthSource monitoring() {
        return new Health(System::nanoTime, Health.DEFAULT_STALL_TIMEOUT);
    }

    /** Returns the host's addresses of peers. The node's loop tracks membership itself. */
    default PeerDirectory peers() {
        return PeerDirectory.NONE;
    }

    /** See {@link HostPort#knowsNode}. */
    default boolean knowsNode(String id) {
        return false;
    }

    /** See {@link HostPort#recommend}. */
    default void recommend(String client, String node) {}

    /** See {@link HostPort#identifyBy}. */
    default void identifyBy(GroupNumbers numbers) {}

    /** Returns whether the node may perform a sync on its own thread when it is idle and its disk is fast. */
    default boolean maySyncInline() {
        return false;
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

    /** Called after an unexpected exception from the service has been logged. */
    default void failed(Throwable failure) {}
}
