package dev.gyre.stream.transport;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Timer;
import dev.gyre.core.link.LinkMessage;
import java.util.Collection;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * The delivery of frames between the worker at this node and the other workers. A transport knows nothing of the node's
 * message and signal types: the node gives it a {@link Sender} and a timer, and passes in what arrives. All methods
 * must be called on the node's thread.
 */
public interface FrameTransport extends FrameOutput {
    /** The node's network, as a transport uses it. */
    interface Sender {
        /** Sends a frame of worker {@code from}, for {@link FrameTransport#receiveFrame} at {@code node}. */
        void sendFrame(String node, int from, Frame frame);

        /** Sends a message of a link, for {@link FrameTransport#receiveLinkMessage} at {@code node}. */
        void sendLinkMessage(String node, LinkMessage message);
    }

    /** The receiver of incoming frames and of delivery failures. */
    interface Receiver {
        /** Handles a frame from worker {@code from}. */
        void receive(int from, Frame frame);

        /** Handles the loss of frames, for example in a peer's restart. The generation cannot continue. */
        void lost(long generation, String reason);

        /** Handles a frame that can never be sent. The generation cannot continue. */
        void failed(long generation, RuntimeException failure);
    }

    /**
     * Everything that a transport needs from its node.
     *
     * @param node provides the node ids, the clock and randomness
     * @param timer starts a timer that is due immediately and calls {@link FrameTransport#tick} when it fires
     */
    record Context(NodeContext<?, ?> node, Sender sender, Supplier<Timer> timer, Receiver receiver) {}

    /** The state of the link to another worker. */
    enum Reach {
        /** No link has been needed so far. */
        UNKNOWN,
        UP,
        /** The link is down, but frames arrive from the worker. The cause may be congestion, or a cut in one direction. */
        HEARD,
        /** The link is down, and nothing arrives from the worker. */
        SILENT
    }

    /** Returns the state of the link to a worker. Backpressure does not affect it. */
    default Reach reach(int worker) {
        return Reach.UNKNOWN;
    }

    /** Retries the links that are down at once, because a worker has registered. */
    default void reconnect() {}

    /** Sets the incarnation under which this node's worker is registered. Repeating the same one has no effect. */
    void setIncarnation(long incarnation);

    /**
     * Starts a generation, or admits further workers to the current one. Frames of earlier generations are dropped.
     *
     * @param incarnations returns the registered incarnation of a worker, if it has one
     */
    void beginGeneration(long generation, IntFunction<Optional<Long>> incarnations);

    /**
     * Names the workers that take part in the current generation from now on: at its start, and at the start and the end
     * of each rescale. The restart of a worker that has left does not end the generation, and it may join again.
     *
     * @param version the version of the assignment that is starting, or is being rescaled to
     */
    default void setParticipants(long version, Collection<Integer> workers) {}

    /** Handles a frame of worker {@code from} that node {@code src} sent without a link. */
    void receiveFrame(String src, int from, Frame frame);

    /** Handles a message of the link with node {@code src}. */
    void receiveLinkMessage(String src, LinkMessage message);

    /** Handles the firing of the transport's timer. */
    void tick();
}
