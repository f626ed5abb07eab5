package dev.gyre.replica.thread;

import dev.gyre.core.log.SafeLogger;
import dev.gyre.replica.client.Scheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A thread that serves the connections of clients, with the one {@link Handover} of all these clients. The replies that the
 * thread reads in one turn therefore wake one other thread, however many connections they come from.
 */
final class ClientLoop implements Scheduler, Executor {
    private static final Logger log = SafeLogger.of(ClientLoop.class);

    /** Guards itself and the counts of all instances. */
    private static final Map<ScheduledExecutorService, ClientLoop> OPEN = new HashMap<>();

    private final ScheduledExecutorService thread;
    private final Handover handover;
    private int users;

    private ClientLoop(ScheduledExecutorService thread) {
        this.thread = thread;
        handover = new Handover(this, this);
    }

    /** Returns the loop of a thread. Each call must be followed by one of {@link #release}. */
    static ClientLoop of(ScheduledExecutorService thread) {
        synchronized (OPEN) {
            var loop = OPEN.computeIfAbsent(thread, ClientLoop::new);
            loop.users++;
            return loop;
        }
    }

    void release() {
        synchronized (OPEN) {
            if (--users == 0) {
                OPEN.remove(thread);
            }
        }
    }

    FutureBridge newBridge() {
        return new FutureBridge(handover, () -> false, null);
    }

    @Override
    public Runnable after(Duration delay, Runnable action) {
        try {
            var timer = thread.schedule(reporting(action), TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
            return () -> timer.cancel(false);
        } catch (RejectedExecutionException closed) {
            return () -> {};
        }
    }

    @Override
    public void soon(Runnable action) {
        execute(action);
    }

    @Override
    public long nowNanos() {
        return System.nanoTime();
    }

    @Override
    public void execute(Runnable action) {
        try {
            thread.execute(reporting(action));
        } catch (RejectedExecutionException closed) {
            log.debug("the client has been closed, so an action is discarded");
        }
    }

    /** The executor would keep an exception in a future that nobody reads. */
    private static Runnable reporting(Runnable action) {
        return () -> {
            try {
                action.run();
            } catch (RuntimeException defect) {
                report(defect);
            }
        };
    }

    static @Nullable Void report(Throwable defect) {
        log.error("a task of the replica client has failed", defect);
        return null;
    }
}
