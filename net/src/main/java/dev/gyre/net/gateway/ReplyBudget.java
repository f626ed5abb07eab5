package dev.gyre.net.gateway;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The bytes that wait to be written to all clients of a node, and the signal that some have been written. Thread-safe. */
public final class ReplyBudget {
    /** These bytes are outside the heap, where the JVM allows as much as the heap by default. */
    private static final int HEAP_SHARE = 8;

    private final long limitBytes;
    private final Executor nodeThread;
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicReference<@Nullable Runnable> waiter = new AtomicReference<>();

    ReplyBudget(long heapBytes, Executor nodeThread) {
        this.limitBytes = heapBytes / HEAP_SHARE;
        this.nodeThread = nodeThread;
    }

    /** Records bytes that begin to wait or, if the number is negative, that have been written. */
    public void add(long bytes) {
        waitingBytes.addAndGet(bytes);
        if (bytes < 0) {
            wake();
        }
    }

    boolean isExceeded() {
        return waitingBytes.get() > limitBytes;
    }

    /** Runs an action once on the node's thread, after the next write or when a client disconnects. */
    void awaitRoom(Runnable action) {
        waiter.set(action);
    }

    void wake() {
        var action = waiter.get() == null ? null : waiter.getAndSet(null);
        if (action != null) {
            nodeThread.execute(action);
        }
    }
}
