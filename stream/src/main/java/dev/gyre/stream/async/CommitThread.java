package dev.gyre.stream.async;

import dev.gyre.core.log.SafeLogger;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The thread on which a sink calls its destination, so that no worker waits for it. It runs tasks in order until one
 * fails. The methods are for the worker's thread, except where stated.
 */
public final class CommitThread {
    private static final Logger log = SafeLogger.of(CommitThread.class);

    private static final Duration IDLE_INTERVAL = Duration.ofMinutes(1);

    /**
     * How long after the last task was queued closing waits for the thread, so that the output of a suspended job is
     * visible. It is less than the default heartbeat timeout, because the node does nothing else meanwhile.
     */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(3);

    /** How long closing waits for a thread without tasks to disconnect. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final String sink;
    private final Destination destination;
    private final Thread thread;
    private final AtomicLong finished = new AtomicLong();
    /** The tasks. The writer bounds their number by applying backpressure. */
    private final LinkedBlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

    private long submitted;
    private long submittedNanos;
    private volatile @Nullable Throwable failure;
    private volatile boolean isClosed;
    private boolean isStopped;
    private boolean isComplete;

    /** The calls that the destination receives apart from the tasks. */
    public interface Destination {
        /** Called when there is no task left, and then about once a minute until there is one. */
        default void idle() {}

        /** Called on the worker's thread if tasks are still running a few seconds after closing. */
        default void abandon() {}

        /** Called last, with whether everything that the writer has prepared has been written. */
        default void close(boolean isComplete) {}
    }

    public CommitThread(String sink, Destination destination) {
        this.sink = sink;
        this.destination = destination;
        this.thread = Thread.ofPlatform().name("gyre-sink " + sink).daemon().unstarted(this::run);
    }

    /** Queues a task, and returns its number for {@link #hasFinished}. The first task starts the thread. */
    public long submit(Runnable task) {
        tasks.add(task);
        submittedNanos = System.nanoTime();
        if (submitted == 0) {
            thread.start();
        }
        return ++submitted;
    }

    /** Returns whether a task has succeeded, and throws the exception of any task that has failed. */
    public boolean hasFinished(long task) {
        return switch (failure) {
            case null -> finished.get() >= task;
            case RuntimeException known -> throw known;
            case Throwable other -> throw new IllegalStateException(other);
        };
    }

    /**
     * Waits on this thread. Returns false, at once or early, if the writer is closed.
     *
     * @param time a short time, because closing is noticed only before and after it
     */
    public boolean pause(Duration time) {
        try {
            if (!isClosed) {
                Thread.sleep(time);
            }
            return !isClosed;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void run() {
        try {
            while (!isStopped) {
                var task = tasks.poll();
                while (task == null) {
                    destination.idle();
                    task = tasks.poll(IDLE_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
                }
                task.run();
                finished.incrementAndGet();
            }
        } catch (Exception | Error e) {
            failure = e;
            if (isClosed) {
                log.warn("\"{}\" leaves its remaining output to the next start of the job", sink, e);
            }
        } finally {
            boolean unused = Thread.interrupted(); // an interrupted thread may be unable to disconnect
            destination.close(isComplete);
        }
    }

    /**
     * Stops the thread after the queued tasks, and waits a short time for that.
     *
     * @param isAllQueued whether every batch that the writer has prepared has been queued
     */
    public void close(boolean isAllQueued) {
        isClosed = true;
        tasks.add(() -> {
            isStopped = true;
            isComplete = isAllQueued;
        });
        boolean isIdle = finished.get() == submitted;
        var wait = isIdle ? CLOSE_TIMEOUT : DRAIN_TIMEOUT.minusNanos(System.nanoTime() - submittedNanos);
        if (!awaitEnd(wait) && finished.get() < submitted) {
            destination.abandon();
            Thread.ofPlatform()
                    .name(thread.getName() + " closing")
                    .daemon(false) // keeps the JVM alive
                    .start(() -> awaitEnd(ChronoUnit.FOREVER.getDuration()));
        }
    }

    private boolean awaitEnd(Duration timeout) {
        try {
            return thread.join(timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Returns whether the writer has been closed. Any thread may call this method. */
    public boolean isClosed() {
        return isClosed;
    }
}
