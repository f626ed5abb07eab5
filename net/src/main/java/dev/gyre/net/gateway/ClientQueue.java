package dev.gyre.net.gateway;

import dev.gyre.net.channel.SendQueue;
import java.util.concurrent.TimeUnit;

/** The outgoing messages for one client, encoded as JSON lines or as frames. */
public abstract class ClientQueue extends SendQueue {
    /** A client that cannot reach the recommended node is reminded no more often than this. */
    private static final long REDIRECT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private volatile boolean usesFrames;
    private long nextRedirectNanos = System.nanoTime();

    protected ClientQueue() {
        super(ClientProtocol.MAX_QUEUED_BYTES);
    }

    /** Returns the length of the longest message that the client can receive, without its line break. */
    protected abstract long maxMessageBytes();

    /**
     * Appends a line to the batch. For the node's thread.
     *
     * @param isReply whether the message has an {@code in_reply_to}
     */
    final void append(byte[] line, boolean isReply) {
        batch().writeBytes(line);
        count(isReply);
    }

    /** Appends a reply to the batch of a client that {@link #usesFrames}. For the node's thread. */
    final void append(ClientFrame reply) {
        reply.writeTo(batch());
        count(true);
    }

    void count(boolean isReply) {
        countMessage();
    }

    /** Records that the client has sent a frame, and so can read them. */
    final void useFrames() {
        if (!usesFrames) {
            usesFrames = true;
        }
    }

    final boolean usesFrames() {
        return usesFrames;
    }

    /** Returns whether the client may be told about a better node now. For the node's thread. */
    final boolean isRedirectDue() {
        long now = System.nanoTime();
        if (!usesFrames || now - nextRedirectNanos < 0) {
            return false;
        }
        nextRedirectNanos = now + REDIRECT_INTERVAL_NANOS;
        return true;
    }
}
