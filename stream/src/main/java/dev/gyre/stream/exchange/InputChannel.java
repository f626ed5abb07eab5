package dev.gyre.stream.exchange;

import java.util.ArrayDeque;

/** The queue of items from one sender on one edge, together with that sender's watermark and status. */
final class InputChannel {
    /** The watermark of an input that has not sent one. */
    static final long NONE = Long.MIN_VALUE;

    final int edge;
    final int sender;
    final ArrayDeque<Item> queue = new ArrayDeque<>();
    long watermark = NONE;
    boolean isIdle;
    /** Whether the sender has been idle at any time since the last marker. */
    boolean wasIdle;

    /** The watermark that the sender counts as having sent, whatever it does send. */
    long assumed = NONE;

    boolean isEnded;
    boolean isSuspended;
    /** Whether the sender joins in the current rescale. It is ignored until the other senders' markers have arrived. */
    boolean isJoining;
    /** Whether the sender has delivered the marker of the current rescale. */
    boolean isMarked;
    /** Whether the sender has delivered the barrier that is being aligned, which blocks this input. */
    boolean isAtBarrier;

    InputChannel(int edge, int sender) {
        this.edge = edge;
        this.sender = sender;
    }

    void assume(long time) {
        assumed = time;
        watermark = Math.max(watermark, time);
    }

    /** Returns whether the sender takes part in the job, and may send further watermarks. */
    boolean isOpen() {
        return !isSuspended && !isJoining && !isAtEnd();
    }

    /**
     * Returns whether the sender has ended or sent the final watermark. A marker revokes that watermark, because the
     * rescale may give the sender a partition.
     */
    boolean isAtEnd() {
        return isEnded || watermark == Long.MAX_VALUE;
    }

    /** Returns whether alignment treats this input as if it had delivered every barrier. */
    boolean isClosed() {
        return isEnded || isSuspended;
    }

    @Override
    public String toString() {
        return "input " + edge + " from worker " + sender
                + (watermark == NONE ? "" : " at " + watermark)
                + (queue.isEmpty()
                        ? ""
                        : " with " + queue.size() + " items, "
                                + queue.peek().getClass().getSimpleName() + " first")
                + (isIdle ? " idle" : "")
                + (isEnded ? " ended" : "")
                + (isSuspended ? " suspended" : "")
                + (isJoining ? " joining" : "")
                + (isMarked ? " marked" : "")
                + (isAtBarrier ? " at a barrier" : "");
    }
}
