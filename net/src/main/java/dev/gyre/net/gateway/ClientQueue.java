package dev.gyre.net.gateway;

import dev.gyre.core.codec.CompactForm;
import dev.gyre.net.channel.SendQueue;
import java.util.concurrent.TimeUnit;

/** The outgoing messages for one client, encoded as JSON lines or as frames. */
public abstract class ClientQueue extends SendQueue {
    /** A client that cannot reach the recommended node is reminded no more often than this. */
    private static final long REDIRECT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ReplyBudget budget;
    private volatile boolean usesFrames;
    private volatile boolean usesCompactForms;
    private long nextRedirectNanos = System.nanoTime();

    protected ClientQueue(ReplyBudget budget) {
        super(ClientProtocol.MAX_QUEUED_BYTES);
        this.budget = budget;
    }

    @Override
    protected final void waitingChanged(long bytes) {
        budget.add(bytes);
    }

    /** Gives up on a client that is too far behind with reading. */
    final void overflow() {
        onOverflow();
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
    final void appendFrame(long inReplyTo, String type, byte[] json) {
        ClientFrame.writeJson(batch(), inReplyTo, type, json);
        count(true);
    }

    /**
     * Appends a reply to the batch of a client that {@link #usesCompactForms}, unless it is too large. For the node's
     * thread.
     *
     * @return the size of the body, whether or not the reply was appended
     */
    final int appendFrame(long inReplyTo, String type, CompactForm<Object> form, Object payload) {
        int bytes = ClientFrame.writeCompact(batch(), inReplyTo, type, form, payload);
        if (bytes <= ClientProtocol.MAX_LINE_BYTES) {
            count(true);
        }
        return bytes;
    }

    void count(boolean isReply) {
        countMessage();
    }

    /** Records that the client has sent a frame, and so can read frames of the same kind. */
    final void received(ClientFrame frame) {
        if (!usesFrames) {
            usesFrames = true;
        }
        if (!usesCompactForms && frame.isCompact()) {
            usesCompactForms = true;
        }
    }

    final boolean usesCompactForms() {
        return usesCompactForms;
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
