package dev.gyre.core.host.realtime;

import dev.gyre.core.StorageException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * A thread that waits for one node's disk, so that the node need not; or a few of them, for its long works. For the node's thread, but for {@link #finished},
 * {@link #hasEnded} and {@link #setAwaited}.
 */
final class DiskThread {
    /** Syncs that wait: a service that asks for more than this does not wait for any of them. */
    private static final int MAX_SYNCS = 1 << 16;

    /** How long a sync that is under way may still take when the node ends. */
    private static final long PATIENCE_SECONDS = 10;

    private static final long IDLE_SECONDS = 10;

    private final ThreadPoolExecutor syncer;
    private final Consumer<Runnable> loop;
    private final ConcurrentLinkedQueue<Thread> threads = new ConcurrentLinkedQueue<>();
    /** What is under way, and need not be waited for when the node ends. */
    private final AtomicInteger unawaited = new AtomicInteger();

    private int underWay;

    /**
     * Threads that are started when there is something to do, and end when there was nothing for a while.
     *
     * @param count how many; what more there is to do waits for them, in order
     * @param loop runs on the node's thread what a sync that is done sets off; for any thread
     */
    DiskThread(String name, int count, Consumer<Runnable> loop) {
        this.loop = loop;
        this.syncer = new ThreadPoolExecutor(
                count, count, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(MAX_SYNCS), body -> {
                    var made = new Thread(body, name);
                    made.setDaemon(true);
                    threads.removeIf(other -> other.getState() == Thread.State.TERMINATED);
                    threads.add(made);
                    return made;
                });
        syncer.allowCoreThreadTimeOut(count > 1); // the log's own is always there: it has something to do again at once
    }

    void submit(Runnable sync) {
        try {
            syncer.execute(sync);
        } catch (RejectedExecutionException e) {
            throw new StorageException(
                    StorageException.Kind.FAILED, MAX_SYNCS + " syncs wait for the disk: it does not keep up", e);
        }
        underWay++;
    }

    /** On the thread of the syncs: hands over to the node's. */
    void finished(Runnable action) {
        loop.accept(() -> {
            underWay--;
            action.run();
        });
    }

    /** Whether a sync is under way, or its end has not been taken yet. */
    boolean isBusy() {
        return underWay > unawaited.get();
    }

    /** Says of something that is under way whether the node waits for it when it ends, as it does for all else. */
    void setAwaited(boolean isAwaited) {
        unawaited.addAndGet(isAwaited ? -1 : 1);
    }

    /** Whether this was closed: what is under way then may end at once. */
    boolean hasEnded() {
        return syncer.isShutdown();
    }

    /** Drops what waits, of which nobody is told, and waits for what is under way; says whether that has ended. */
    boolean closeAndWait() {
        syncer.getQueue().clear();
        syncer.shutdown(); // without an interrupt, which would close the file under the sync
        try {
            boolean isDone = syncer.awaitTermination(PATIENCE_SECONDS, TimeUnit.SECONDS);
            for (var last = threads.poll(); isDone && last != null; last = threads.poll()) {
                last.join(); // the pool says that it has ended a moment before its threads have
            }
            return isDone;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
