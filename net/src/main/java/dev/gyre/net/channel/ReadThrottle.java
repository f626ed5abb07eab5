package dev.gyre.net.channel;

import io.netty.channel.Channel;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Back pressure for one connection. Reading pauses while too many of the connection's bytes are waiting in the node's
 * inbox, while the other side does not read its replies, or while the clients together exceed the node's
 * {@link ReadBudget}. Further data then waits in the socket buffers, and finally
 * at the sender, so neither a busy node nor a flooding client uses unbounded memory. Thread-safe.
 */
public final class ReadThrottle {
    /** Half of the largest message: small messages flow freely, and two of the largest never wait together. */
    private static final long MAX_QUEUED_BYTES = 4 << 20;

    /** A connection that holds no more than this is never paused for the budget, so small requests always get through. */
    private static final long ALLOWANCE_BYTES = 16 << 10;

    /** How long a large request may make no progress while others wait for the room that it takes. */
    private static final long HOGGING_NANOS = 10_000_000_000L;

    private final @Nullable Channel channel;
    private final @Nullable ReadBudget budget;
    private final AtomicLong queuedBytes = new AtomicLong();
    private volatile boolean isInboxBehind;
    private volatile boolean isWriteBlocked;
    private volatile boolean isOverBudget;
    private volatile boolean isHeld;
    private volatile long partialBytes;
    private volatile long progressNanos;

    /** Creates the throttle of a peer. Peers are few and the node needs their messages, so they have no common budget. */
    public ReadThrottle(Channel channel) {
        this.channel = channel;
        this.budget = null;
    }

    /** Creates the throttle of a client. */
    public ReadThrottle(Channel channel, ReadBudget budget) {
        this.channel = channel;
        this.budget = budget;
        channel.closeFuture().addListener(closed -> buffered(0));
    }

    private ReadThrottle() {
        this.channel = null;
        this.budget = null;
    }

    /** Returns a throttle that pauses nothing, for a sender that limits its own messages. */
    public static ReadThrottle none() {
        return new ReadThrottle();
    }

    /** Records that a message is about to enter the inbox. */
    void enqueued(int bytes) {
        if (budget != null) {
            budget.addQueued(bytes);
        }
        if (queuedBytes.addAndGet(bytes) > MAX_QUEUED_BYTES && !isInboxBehind) {
            isInboxBehind = true;
            update();
        }
    }

    /** Records that a message has left the inbox, or did not fit into it. */
    void dequeued(int bytes) {
        if (queuedBytes.addAndGet(-bytes) <= MAX_QUEUED_BYTES / 2 && isInboxBehind) {
            isInboxBehind = false;
            update();
        }
        if (budget != null) {
            budget.addQueued(-bytes);
        }
    }

    /**
     * Records the size of the connection's incomplete request after a read, and pauses reading if the budget requires it.
     * Call this on the channel's event loop.
     */
    public void buffered(long bytes) {
        if (budget == null || channel == null) {
            return;
        }
        long before = partialBytes;
        long now = bytes > ALLOWANCE_BYTES && channel.isOpen() ? bytes : 0;
        if (now != before) {
            partialBytes = now;
            progressNanos = System.nanoTime();
            budget.addPartial(now - before);
            if (now < before) {
                budget.finished(this);
            }
        }
        if (now + queuedBytes.get() > ALLOWANCE_BYTES && budget.isExceeded() && channel.isOpen()) {
            budget.pause(this);
        }
    }

    boolean holdsLargeRequest() {
        return partialBytes > 0;
    }

    void setOverBudget(boolean isOver) {
        isOverBudget = isOver;
        progressNanos = System.nanoTime();
        update();
    }

    /** Returns whether the client has stopped in the middle of a large request, and others are waiting for its room. */
    public boolean isHogging() {
        return budget != null
                && budget.isContended()
                && holdsLargeRequest()
                && !isOverBudget
                && System.nanoTime() - progressNanos > HOGGING_NANOS;
    }

    /** Pauses reading while the connection's handler takes no further requests. */
    public void setHeld(boolean value) {
        isHeld = value;
        update();
    }

    /** Pauses reading while replies cannot be written, so that the other side cannot request more of them. */
    public void setWriteBlocked(boolean isBlocked) {
        isWriteBlocked = isBlocked;
        update();
    }

    /** Returns whether reading is paused, in which case silence does not mean that the other side is idle or gone. */
    public boolean isPaused() {
        return isInboxBehind || isWriteBlocked || isOverBudget || isHeld;
    }

    private void update() {
        // The flags are read on the event loop after every change, so the last task sees their final values.
        if (channel == null) {
            return;
        }
        if (isPaused() && channel.eventLoop().inEventLoop()) {
            channel.config().setAutoRead(false); // this ends the current series of reads
        } else {
            channel.eventLoop().execute(() -> channel.config().setAutoRead(!isPaused()));
        }
    }
}
