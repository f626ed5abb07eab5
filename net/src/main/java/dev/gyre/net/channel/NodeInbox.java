package dev.gyre.net.channel;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeProblem;
import dev.gyre.core.RpcError;
import dev.gyre.core.codec.IncomingMessage;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.host.realtime.Inbox;
import dev.gyre.core.host.realtime.SocketPoller;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The bounded queue through which messages from all connections reach the node's thread. Any thread may add messages,
 * and only the node's thread takes them. No method blocks.
 */
public final class NodeInbox {
    /** At a million messages a second, this absorbs a stall of 60 ms, which is as long as a slow fsync. */
    private static final int CAPACITY = 1 << 16;

    private record Entry(IncomingMessage message, int bytes, ReadThrottle throttle) {}

    private final String nodeId;
    private final Inbox<Entry> queue;
    private final ReadThrottle unthrottled = ReadThrottle.none();
    private final AtomicLong refusedMessages = new AtomicLong();
    private volatile Function<String, @Nullable PayloadTypes<?>> protocols = type -> null;
    private volatile Consumer<String> arrivals = peer -> {};
    private volatile boolean isClosed;
    private volatile boolean hasStopped;

    /** Creates the inbox of a node that waits on {@code sockets} while it has nothing to do. */
    public NodeInbox(String nodeId, SocketPoller sockets) {
        this.nodeId = nodeId;
        this.queue = Inbox.polling(CAPACITY, sockets);
    }

    /**
     * Returns the underlying queue, through which the node's event loop also receives actions and the request to stop.
     */
    public Inbox<?> queue() {
        return queue;
    }

    /**
     * Adds a message that was read from a connection, and returns false if the inbox is full or closed.
     *
     * @param bytes the size of the message on the wire, which counts against {@code throttle} until the node takes it
     */
    public boolean offer(IncomingMessage message, int bytes, ReadThrottle throttle) {
        throttle.enqueued(bytes);
        boolean isAdded = add(new Entry(message, bytes, throttle));
        if (!isAdded) {
            throttle.dequeued(bytes);
            refusedMessages.incrementAndGet();
        }
        return isAdded;
    }

    /** Adds a message from the node's own process, and returns false if the inbox is full or closed. */
    public boolean offerLocal(IncomingMessage message) {
        return add(new Entry(message, 0, unthrottled));
    }

    private boolean add(Entry entry) {
        if (isClosed || !queue.offer(entry)) {
            return false;
        }
        queue.wake();
        return true;
    }

    /** Returns the next message, or null if there is none. For the node's thread. */
    public @Nullable IncomingMessage poll() {
        var entry = queue.poll();
        if (entry == null) {
            return null;
        }
        entry.throttle().dequeued(entry.bytes());
        return entry.message();
    }

    /** Returns the error for a client whose request the inbox has refused. */
    public RpcError refusal() {
        var state = hasStopped ? "has stopped" : isClosed ? "is shutting down" : "is overloaded: its inbox is full";
        var cause = hasStopped || isClosed ? NodeProblem.NODE_STOPPING : NodeProblem.NODE_OVERLOADED;
        return new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, cause.problem(nodeId + " " + state));
    }

    /** Returns the number of messages from connections that the inbox has refused. */
    public long refusedMessages() {
        return refusedMessages.get();
    }

    /** Sets the receiver of the reports of {@link #arriving}. */
    public void reportArrivalsTo(Consumer<String> receiver) {
        arrivals = receiver;
    }

    /** Reports that data is still arriving from a peer; see {@link dev.gyre.core.loop.Arrivals}. */
    public void arriving(String peer) {
        if (!isClosed) {
            arrivals.accept(peer);
        }
    }

    /** Sets the function behind {@link #protocolOf}, once the service has registered its message types. */
    public void useProtocols(Function<String, @Nullable PayloadTypes<?>> protocols) {
        this.protocols = protocols;
    }

    /**
     * Returns the protocol that has messages of this type, or null if there is none or the service has not started.
     * With it, the thread that reads a message can also deserialize it.
     */
    public @Nullable PayloadTypes<?> protocolOf(String type) {
        return protocols.apply(type);
    }

    /** Refuses all further messages. The node can still take those that are queued. */
    public void close() {
        isClosed = true;
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** Records that the shutdown is complete, which changes the text of the {@link #refusal}. */
    public void markStopped() {
        hasStopped = true;
    }
}
