package dev.gyre.net.client;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Timers that cost almost nothing if they are cancelled soon, as the timeouts of most calls are. For the client's event
 * loop.
 *
 * <p>A timer of the event loop is a task, a promise and two operations on a heap. A new timer here is only added to a
 * list. The few that are still running when the list is next examined become timers of the event loop, for the rest of
 * their time.
 */
final class LazyTimers {
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final EventLoop loop;
    private final List<Timer> recent = new ArrayList<>();

    /** A timer that runs its action once, unless it is cancelled. */
    static final class Timer {
        private final long startNanos = System.nanoTime();
        private final long delayNanos;
        private @Nullable Runnable action;
        private @Nullable Future<?> scheduled;

        private Timer(long delayNanos, Runnable action) {
            this.delayNanos = delayNanos;
            this.action = action;
        }

        void cancel() {
            action = null;
            if (scheduled != null) {
                scheduled.cancel(false);
            }
        }

        private void scheduleOn(EventLoop loop) {
            if (action != null) {
                scheduled = loop.schedule(action, delayNanos - (System.nanoTime() - startNanos), TimeUnit.NANOSECONDS);
            }
        }
    }

    LazyTimers(EventLoop loop) {
        this.loop = loop;
    }

    Timer after(Duration delay, Runnable action) {
        var timer = new Timer(TimeUnit.NANOSECONDS.convert(delay), action); // saturates, unlike toNanos
        if (timer.delayNanos <= PERIOD_NANOS) {
            timer.scheduleOn(loop);
            return timer;
        }
        if (recent.isEmpty()) {
            var unused = loop.schedule(this::scheduleRecent, PERIOD_NANOS, TimeUnit.NANOSECONDS);
        }
        recent.add(timer);
        return timer;
    }

    private void scheduleRecent() {
        recent.forEach(timer -> timer.scheduleOn(loop));
        recent.clear();
    }
}
