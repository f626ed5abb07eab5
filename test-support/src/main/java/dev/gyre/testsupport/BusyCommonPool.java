package dev.gyre.testsupport;

import java.util.concurrent.Callable;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;

/** Blocks all threads of the common pool, as an application's parallel streams may. A test that uses it must be {@code @Isolated}. */
public final class BusyCommonPool {
    private BusyCommonPool() {}

    /** Returns the result of an action during which the common pool runs nothing. */
    public static <T> T during(Callable<T> action) throws Exception {
        int threads = ForkJoinPool.getCommonPoolParallelism();
        var started = new Semaphore(0);
        var released = new Semaphore(0);
        try {
            for (int i = 0; i < threads; i++) {
                ForkJoinPool.commonPool().execute(() -> {
                    started.release();
                    released.acquireUninterruptibly();
                });
            }
            started.acquire(threads);
            return action.call();
        } finally {
            released.release(threads);
        }
    }
}
