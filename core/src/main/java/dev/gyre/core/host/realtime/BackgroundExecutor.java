package dev.gyre.core.host.realtime;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.StorageException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Threads that wait so that a node need not: for its syncs, for long work on its files, or for work that blocks. For the node's thread, but for {@link #finished},
 * {@link #hasEnded} and {@link #setAwaited}.
 */
final class BackgroundExecutor {
    /** Syncs that wait: a service that asks for more than this does not wait for any of them. */
    private static final int MAX_SYNCS = 1 << 16;

    /** How long a sync that is under way may still take when the node ends. */
    private static final long PATIENCE_SECONDS = 10;

    private static final long IDLE_SECONDS = 10;

    private final ThreadPoolExecutor pool;
    private final Consumer<Runnable> loop;
    private final ConcurrentLinkedQueue<Thread> threads = new ConcurrentLinkedQueue<>();
    /** What is under way, and need not be waited for when the node ends. */
    private final AtomicInteger unawaited = new AtomicInteger();

    private int underWay;

    /**
     * Threads that are started when there is something to do, and end when there was nothing for a while.
     *
     * @param count how many; what more there is to do waits for them, in order
     * @param loop runs on the node's thread what the end of a task sets off; for any thread
     */
    BackgroundExecutor(String name, int count, Consumer<Runnable> loop) {
        this.loop = loop;
        this.pool = new ThreadPoolExecutor(
                count, count, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(MAX_SYNCS), body -> {
                    var made = new Thread(body, name);
                    made.setDaemon(true);
                    threads.removeIf(other -> other.getState() == Thread.State.TERMINATED);
                    threads.add(made);
                    return made;
                });
        pool.allowCoreThreadTimeOut(count > 1); // the log's own is always there: it has something to do again at once
    }

    void submit(Runnable task) {
        try {
            pool.execute(task);
        } catch (RejectedExecutionException e) {
            throw new StorageException(
                    StorageException.Kind.FAILED, MAX_SYNCS + " syncs wait for the disk: it does not keep up", e);
        }
        underWay++;
    }

    /**
     * Does a work on one of these threads, and promises its outcome on the node's.
     *
     * @param cleanUp runs on the node's thread first, however the work has ended
     */
    <T> Promise<T> call(Supplier<Outcome<T>> work, Runnable cleanUp) {
        var promise = new Promise<T>();
        submit(() -> {
            try {
                var outcome = work.get();
                finished(() -> {
                    cleanUp.run();
                    promise.complete(outcome);
                });
            } catch (Error e) { // as on the node's own thread: it ends the node
                finished(() -> {
                    cleanUp.run();
                    throw e;
                });
            }
        });
        return promise;
    }

    /** On one of these threads: hands over to the node's. */
    void finished(Runnable action) {
        loop.accept(() -> {
            underWay--;
            action.run();
        });
    }

    /** Whether something is under way, or its end has not been taken yet. */
    boolean isBusy() {
        return underWay > unawaited.get();
    }

    /** Says of something that is under way whether the node waits for it when it ends, as it does for all else. */
    void setAwaited(boolean isAwaited) {
        unawaited.addAndGet(isAwaited ? -1 : 1);
    }

    /** Whether this was closed: what is under way then may end at once. */
    boolean hasEnded() {
        return pool.isShutdown();
    }

    /** Drops what waits, interrupts what is under way, and waits for it; returns whether it has ended in this time. */
    boolean interruptAndWait(long millis) throws InterruptedException {
        pool.shutdownNow();
        return underWay == 0 || pool.awaitTermination(millis, TimeUnit.MILLISECONDS);
    }

    /** Drops what waits, of which nobody is told, and waits for what is under way; says whether that has ended. */
    boolean closeAndWait() {
        pool.getQueue().clear();
        pool.shutdown(); // without an interrupt, which would close the file under the sync
        try {
            boolean isDone = pool.awaitTermination(PATIENCE_SECONDS, TimeUnit.SECONDS);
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
