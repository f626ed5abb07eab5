package dev.gyre.stream.connector;

import dev.gyre.core.log.SafeLogger;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A daemon thread for the blocking work of a source or a sink, which cannot die unnoticed. Whatever ends its task before
 * it is {@linkplain #close closed}, be it an exception, an {@link Error} or a plain return, is thrown by {@link #check}.
 * The owner calls that method whenever the worker calls the owner, and so fails the job.
 *
 * <pre>{@code
 * thread = BackgroundThread.start("journal-" + shard, self -> {
 *     while (!self.isClosed()) {
 *         fetch(self);
 *     }
 * });
 * }</pre>
 *
 * <p>Closing does not interrupt the thread, because many clients and all file channels are unusable after an interrupt.
 * A task releases its own resources, typically with {@code try}-with-resources. This class is thread-safe.
 */
public final class BackgroundThread implements AutoCloseable {
    private static final Logger log = SafeLogger.of(BackgroundThread.class);

    private final Thread thread;
    private final Semaphore wakeUps = new Semaphore(0);
    private volatile boolean isClosed;
    private volatile boolean hasDied;

    /** What the task has thrown. It is kept as it is, because there may be no memory left to wrap it. */
    private volatile @Nullable Throwable thrown;

    /** The work of a background thread. */
    @FunctionalInterface
    public interface Task {
        /**
         * Works until {@code self} is closed. A task that has a natural end closes {@code self} before it returns.
         *
         * @throws Exception to fail the job
         */
        void run(BackgroundThread self) throws Exception;
    }

    private BackgroundThread(String name, Task task) {
        this.thread = Thread.ofPlatform().name(name).daemon().unstarted(() -> run(task));
    }

    /**
     * Starts a thread that runs {@code task}.
     *
     * @param name the name of the thread, which also appears in the failure
     */
    public static BackgroundThread start(String name, Task task) {
        var started = new BackgroundThread(name, task);
        started.thread.start();
        return started;
    }

    private void run(Task task) {
        try {
            task.run(this);
            hasDied = !isClosed;
        } catch (Exception | Error e) {
            thrown = e;
            hasDied = true;
            if (isClosed) { // its owner may never check it again
                log.warn("thread \"{}\" failed after it was closed", thread.getName(), e);
            }
        }
    }

    /** Returns whether {@link #check} would throw. A partition returns true from {@code isReady} in that case. */
    public boolean hasFailed() {
        return hasDied;
    }

    /**
     * Throws if the task has thrown, or has returned without being closed. Otherwise this costs one volatile read.
     *
     * @throws RuntimeException the task's own exception if it is unchecked, and otherwise an
     *     {@link IllegalStateException} that names the thread, with any exception or error as its cause
     */
    public void check() {
        if (!hasDied) {
            return;
        }
        var cause = thrown;
        if (cause instanceof RuntimeException unchecked) {
            throw unchecked;
        }
        var how = cause == null ? "has ended before it was closed" : "has died: " + cause;
        throw new IllegalStateException("thread \"" + thread.getName() + "\" " + how, cause);
    }

    /** Returns whether the task should return. */
    public boolean isClosed() {
        return isClosed;
    }

    /**
     * Waits until the time has elapsed, or until {@link #wake} or {@link #close} is called. It returns at once if the
     * thread is closed, or has been woken since the last pause. Only the task may call this method.
     *
     * @throws InterruptedException if other code has interrupted the thread
     */
    public void pause(Duration time) throws InterruptedException {
        if (!isClosed && wakeUps.tryAcquire(TimeUnit.NANOSECONDS.convert(time), TimeUnit.NANOSECONDS)) {
            wakeUps.drainPermits();
        }
    }

    /** Ends the current or the next {@link #pause}. */
    public void wake() {
        if (wakeUps.availablePermits() == 0) {
            wakeUps.release();
        }
    }

    /** Asks the task to return, and does not wait for that. Closing again has no effect. */
    @Override
    public void close() {
        isClosed = true;
        wakeUps.release();
    }

    /**
     * Waits for the thread to end, and returns whether it has. A worker should not call this method.
     *
     * @throws InterruptedException if the calling thread is interrupted
     */
    public boolean join(Duration timeout) throws InterruptedException {
        return thread.join(timeout);
    }
}
