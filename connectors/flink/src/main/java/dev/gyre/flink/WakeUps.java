package dev.gyre.flink;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.flink.api.common.operators.MailboxExecutor;
import org.jspecify.annotations.Nullable;

/**
 * Runs a stage's work on the task's thread without any input: when a call has been answered, or at a given time.
 *
 * <p>Flink's timers are not used. They stop when the job is told to stop, while the last records may still have to wait
 * for calls to end. They also report a failure in the background, so that the task could take a checkpoint after it.
 */
final class WakeUps {
    private final MailboxExecutor mailbox;
    private final AtomicBoolean isPosted = new AtomicBoolean();
    /** Null after {@link #close}, so that an unanswered call does not retain the stage. */
    private StageOperator.@Nullable Work work;

    private CompletableFuture<Void> alarm = CompletableFuture.completedFuture(null);
    private long alarmNanos;

    WakeUps(MailboxExecutor mailbox, StageOperator.Work work) {
        this.mailbox = mailbox;
        this.work = work;
    }

    /** Schedules the work. Any thread may call this, and calls are merged until the work begins. */
    void now() {
        if (!isPosted.getAndSet(true)) {
            try {
                mailbox.execute(this::run, "wake up a stage");
            } catch (RejectedExecutionException e) {
                // The task has ended. Its successor makes the unanswered calls again.
            }
        }
    }

    private void run() throws Exception {
        isPosted.set(false);
        if (work != null) {
            work.run();
        }
    }

    /**
     * Has the work run at a time, or earlier. Call this on the task's thread, after each run.
     *
     * @param nanos a value of {@link System#nanoTime}, or {@link Long#MAX_VALUE} for never
     */
    void at(long nanos) {
        if (nanos == Long.MAX_VALUE || (!alarm.isDone() && alarmNanos <= nanos)) {
            return;
        }
        alarm.cancel(false);
        alarm = new CompletableFuture<>();
        alarmNanos = nanos;
        long nowNanos = System.nanoTime();
        var unused = alarm.completeOnTimeout(null, Math.max(nanos, nowNanos) - nowNanos, TimeUnit.NANOSECONDS)
                .thenRun(this::now);
    }

    /** Stops running the work. Call this on the task's thread. */
    void close() {
        work = null;
        alarm.cancel(false);
    }
}
