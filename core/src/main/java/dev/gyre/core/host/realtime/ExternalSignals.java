package dev.gyre.core.host.realtime;

import java.util.concurrent.Semaphore;

/** Passes signals from any thread to a node's thread, and blocks senders that are faster than the node. Thread-safe. */
public final class ExternalSignals {
    /** Enough that a burst does not block its sender, and few enough that the queue takes little memory. */
    private static final int MAX_QUEUED = 65_536;

    private final Inbox<?> inbox;
    private final Thread nodeThread;
    private final Semaphore permits = new Semaphore(MAX_QUEUED);
    private volatile boolean isClosed;

    /** Creates the entrance to the node that reads {@code inbox} on {@code nodeThread}. */
    public ExternalSignals(Inbox<?> inbox, Thread nodeThread) {
        this.inbox = inbox;
        this.nodeThread = nodeThread;
    }

    /** Runs {@code delivery} on the node's thread as a separate event, unless the node stops first. */
    public void send(Runnable delivery) {
        if (Thread.currentThread().equals(nodeThread)) {
            inbox.perform(delivery); // waiting for a permit would deadlock
            return;
        }
        permits.acquireUninterruptibly();
        if (isClosed) {
            permits.release(); // wakes the next blocked sender
            return;
        }
        inbox.perform(() -> {
            permits.release();
            delivery.run();
        });
    }

    /** Releases the blocked senders and discards all further signals, because the node has stopped. */
    public void close() {
        isClosed = true;
        permits.release();
    }
}
