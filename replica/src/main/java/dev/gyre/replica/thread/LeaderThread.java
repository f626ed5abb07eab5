package dev.gyre.replica.thread;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.replica.Lead;
import dev.gyre.replica.node.LeaderLease;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The thread that runs one task of an application, once in each period in which the node has the {@link LeaderLease}. It
 * is interrupted at the lease's deadline without any help from the node's thread.
 */
public final class LeaderThread implements LeaderLease.Holder {
    private static final Logger log = SafeLogger.of(LeaderThread.class);

    private static final Duration RESTART_DELAY = Duration.ofSeconds(1);

    private final String nodeId;
    private final Lead.Task task;
    private final Executor loop;
    private final Supplier<String> whyRevoked;
    private final Thread thread;

    /** The period that has not ended, if there is one. */
    private @Nullable Period current;

    /** The promise that waits for the task to return. */
    private @Nullable Promise<Boolean> returned;

    private boolean isInTask;
    private boolean isStopped;

    /**
     * @param loop runs actions on the node's thread
     * @param whyRevoked returns why the node has stopped leading; it is called on that thread
     */
    public LeaderThread(String nodeId, Lead.Task task, Executor loop, Supplier<String> whyRevoked) {
        this.nodeId = nodeId;
        this.task = task;
        this.loop = loop;
        this.whyRevoked = whyRevoked;
        thread = Thread.ofPlatform().daemon().name("gyre-lead-" + nodeId).unstarted(this::run);
    }

    public void start() {
        thread.start();
    }

    @Override
    public long nowNanos() {
        return System.nanoTime();
    }

    @Override
    public synchronized void extend(long token, long deadlineNanos) {
        expireIfDue();
        if (isStopped || deadlineNanos - (current == null ? nowNanos() : current.deadlineNanos) <= 0) {
            return;
        }
        if (current == null) {
            current = new Period(token);
            notifyAll();
        }
        current.cancelAlarm();
        current.deadlineNanos = deadlineNanos;
        current.alarm = Alarms.after(deadlineNanos - nowNanos(), this::expireIfDue);
    }

    private synchronized void expireIfDue() {
        if (current != null && nowNanos() - current.deadlineNanos >= 0) {
            end(nodeId + " could not confirm in time that it still leads");
        }
    }

    @Override
    public synchronized Promise<Boolean> revoke() {
        end(whyRevoked.get());
        if (!isInTask) {
            return Promise.of(new Outcome.Ok<>(true));
        }
        if (returned == null) {
            returned = new Promise<>();
        }
        return returned;
    }

    private synchronized void end(String reason) {
        if (current != null) {
            current.endReason = Optional.of(reason);
            current.cancelAlarm();
            current = null;
            thread.interrupt();
        }
    }

    /** Ends the current task, and starts no other. */
    public synchronized void stop(String reason) {
        isStopped = true;
        end(reason);
        notifyAll();
    }

    /** Waits for the task to return after {@link #stop}, and returns whether it has. */
    public boolean awaitEnd(Duration timeout) throws InterruptedException {
        return thread.equals(Thread.currentThread()) || thread.join(timeout);
    }

    private void run() {
        for (var period = enterNext(); period != null; period = enterNext()) {
            serve(period);
            leave().ifPresent(waiting -> loop.execute(() -> waiting.complete(new Outcome.Ok<>(true))));
        }
    }

    /** Waits for the next period to serve. Returns null when the thread has been stopped. */
    private synchronized @Nullable Period enterNext() {
        while (!isStopped && (current == null || current.hasStarted)) {
            try {
                wait();
            } catch (InterruptedException ended) {
                // A period has ended whose task had already returned.
            }
        }
        // The interrupt that ended an earlier period must not end this one.
        var unused = Thread.interrupted();
        if (current != null) {
            current.hasStarted = true;
            isInTask = true;
        }
        return current;
    }

    private synchronized Optional<Promise<Boolean>> leave() {
        var waiting = Optional.ofNullable(returned);
        returned = null;
        isInTask = false;
        return waiting;
    }

    private void serve(Lead lead) {
        while (lead.isActive()) {
            try {
                task.run(lead);
                return;
            } catch (Exception | Error failure) {
                if (lead.isActive()) {
                    log.error("the leader's task has failed, and restarts in a second", failure);
                    pause(lead);
                } else if (!(failure instanceof InterruptedException)) {
                    log.warn("the leader's task has failed after the end of its leadership", failure);
                }
            }
        }
    }

    private static void pause(Lead lead) {
        var unused = Thread.interrupted(); // the task may have interrupted itself
        try {
            if (lead.isActive()) {
                Thread.sleep(RESTART_DELAY);
            }
        } catch (InterruptedException ended) {
            // The caller finds that the leadership has ended.
        }
    }

    private final class Period implements Lead {
        private final long token;
        private long deadlineNanos;
        private @Nullable Future<?> alarm;
        private boolean hasStarted;
        private Optional<String> endReason = Optional.empty();

        Period(long token) {
            this.token = token;
        }

        void cancelAlarm() {
            if (alarm != null) {
                alarm.cancel(false);
            }
        }

        @Override
        public long fencingToken() {
            return token;
        }

        @Override
        public boolean isActive() {
            return endReason().isEmpty();
        }

        @Override
        public Optional<String> endReason() {
            synchronized (LeaderThread.this) {
                expireIfDue(); // after a pause of the process, the task may run before the alarm
                return endReason;
            }
        }
    }
}
