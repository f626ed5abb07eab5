package dev.gyre.rocksdb;

import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Threads that share a worker's reads, since a disk serves many concurrent reads in about the time of one. The worker
 * reads too, and needs none of the threads to finish. This class is thread-safe.
 */
final class ReaderPool implements AutoCloseable {
    /** The most concurrent reads besides those of the workers: about what it takes to keep an SSD busy. */
    private static final int THREADS = 16;

    /** A task that finds no room in the queue is dropped, because its worker does the work itself. */
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(THREADS),
            Thread.ofPlatform().name("gyre-state-reader-", 0).daemon().factory(),
            new ThreadPoolExecutor.DiscardPolicy());

    /**
     * Calls {@code action} once for each of {@code reads}, and returns when all calls have ended. It does not throw, since
     * a worker must not go on while others still use the database. The caller has to repeat a read that has left no result,
     * which then fails in the caller's thread.
     *
     * @param readsPerThread the number of reads that justify waking a thread
     */
    <T> void tryEach(List<T> reads, int readsPerThread, Consumer<T> action) {
        // A thread may begin after this call has returned and the caller has changed its list.
        var round = new Round<>(List.copyOf(reads), action, new AtomicInteger(), new Semaphore(0));
        for (int i = Math.min(reads.size() / readsPerThread, THREADS); i > 0; i--) {
            threads.execute(round);
        }
        round.run();
        round.finished.acquireUninterruptibly(reads.size());
    }

    /** The reads of one call. Each thread that runs it takes reads until none is left. */
    private record Round<T>(List<T> reads, Consumer<T> action, AtomicInteger next, Semaphore finished)
            implements Runnable {
        @Override
        public void run() {
            int taken = 0;
            try {
                for (int index = next.getAndIncrement(); index < reads.size(); index = next.getAndIncrement()) {
                    taken++;
                    attempt(reads.get(index));
                }
            } finally {
                finished.release(taken);
            }
        }

        private void attempt(T read) {
            try {
                action.accept(read);
            } catch (RuntimeException | OutOfMemoryError e) {
                // The caller repeats the read, and reports the failure.
            }
        }
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
