package dev.gyre.raft.shared;

import dev.gyre.core.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Tasks of all groups that run after the same short delay, and that are usually cancelled before then.
 *
 * <p>A timer for each would be earlier than nearly all other timers of the node, so setting and cancelling it would
 * reorder the host's timer heap from top to bottom. Tasks with equal delays become due in the order in which they were
 * added, so a queue and one timer suffice. The queue holds only the tasks that were added within the delay.
 */
public final class DelayedTasks {
    /** The delay exceeds a kernel tick, so that the kernel's timer need not be reprogrammed. */
    public static final Duration DELAY = Duration.ofMillis(5);

    /** A task that has been added. */
    public static final class Task {
        private final long dueNanos;
        private @Nullable Runnable action;

        private Task(long dueNanos, Runnable action) {
            this.dueNanos = dueNanos;
            this.action = action;
        }

        /** Prevents the task from running. This has no effect if it has run already. */
        public void cancel() {
            action = null;
        }
    }

    private final EventLoop loop;
    private final Timer timer;
    private final ArrayDeque<Task> tasks = new ArrayDeque<>();

    DelayedTasks(EventLoop loop) {
        this.loop = loop;
        this.timer = loop.stoppedTimer(this::runDue);
    }

    /** Runs {@code action} after {@link #DELAY}, unless the returned task is cancelled first. */
    public Task add(Runnable action) {
        if (!timer.isActive()) {
            timer.reset(DELAY);
        }
        var task = new Task(loop.nowNanos() + DELAY.toNanos(), action);
        tasks.add(task);
        return task;
    }

    private void runDue() {
        long now = loop.nowNanos();
        while (!tasks.isEmpty()) {
            var first = tasks.getFirst();
            var action = first.action;
            if (action != null && first.dueNanos - now > 0) {
                timer.reset(Duration.ofNanos(first.dueNanos - now));
                return;
            }
            tasks.removeFirst();
            if (action != null) {
                action.run();
            }
        }
    }
}
