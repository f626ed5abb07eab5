package dev.gyre.net.channel;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The limit on the bytes of requests that all clients of a node hold together: those that are still arriving, and those
 * that wait in the inbox. Beyond it, connections that hold much are paused, and their data waits in the socket buffers.
 *
 * <p>Incomplete requests alone may fill the budget, and none of them frees anything before it is complete. So one paused
 * connection at a time may always finish its request. Thread-safe.
 */
public final class ReadBudget {
    /** A request is held several times on its way: as bytes, as text, and as a record. */
    private static final int HEAP_SHARE = 16;

    private final long limitBytes;
    private final AtomicLong partialBytes = new AtomicLong();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final SequencedSet<ReadThrottle> waiting = new LinkedHashSet<>();
    private volatile boolean hasWaiting;

    /** The connection that may finish its request whatever the others hold. */
    private @Nullable ReadThrottle finishing;

    ReadBudget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Returns a budget that suits a heap of the given size. */
    public static ReadBudget ofHeap(long heapBytes) {
        return new ReadBudget(heapBytes / HEAP_SHARE);
    }

    /** Returns whether connections are paused for lack of room. */
    boolean isContended() {
        return hasWaiting;
    }

    boolean isExceeded() {
        return partialBytes.get() + queuedBytes.get() > limitBytes;
    }

    void addPartial(long bytes) {
        partialBytes.addAndGet(bytes);
    }

    void addQueued(long bytes) {
        queuedBytes.addAndGet(bytes);
        if (bytes < 0 && hasWaiting) {
            resume();
        }
    }

    /** Pauses a connection until there is room, unless it is the one that may finish its request. */
    synchronized void pause(ReadThrottle connection) {
        if (!connection.equals(finishing)) {
            waiting.add(connection);
            hasWaiting = true;
            connection.setOverBudget(true);
            resume();
        }
    }

    /** Takes note that a connection has completed a large request, or has been closed. */
    synchronized void finished(ReadThrottle connection) {
        if (connection.equals(finishing)) {
            finishing = null;
        }
        resume();
    }

    /** Resumes connections in the order in which they were paused. Half of the limit keeps that from happening often. */
    private synchronized void resume() {
        while (!waiting.isEmpty()
                && queuedBytes.get() <= limitBytes / 2
                && (finishing == null || partialBytes.get() + queuedBytes.get() <= limitBytes / 2)) {
            var next = waiting.removeFirst();
            if (finishing == null && next.holdsLargeRequest()) {
                finishing = next;
            }
            next.setOverBudget(false);
        }
        hasWaiting = !waiting.isEmpty();
    }
}
