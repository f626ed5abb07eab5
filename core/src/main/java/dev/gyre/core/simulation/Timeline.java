package dev.gyre.core.simulation;

import dev.gyre.core.loop.TimerHeap;
import java.util.OptionalLong;

/**
 * What is due, ordered by time, and among equals by the order of scheduling. Time goes where its driver moves it: in a
 * simulation from one due action to the next, elsewhere along with a real clock. For one thread.
 */
public final class Timeline {
    private final TimerHeap<Due> queue = new TimerHeap<>();
    private long nowNanos;

    /** The time in nanoseconds since the beginning. */
    public long nowNanos() {
        return nowNanos;
    }

    /**
     * Runs an action at a time.
     *
     * @param nanos when, in nanoseconds since the beginning; what lies in the past is due now
     * @return a handle to cancel it with
     */
    public Handle at(long nanos, Runnable action) {
        var due = new Due(action);
        queue.add(due, Math.max(nanos, nowNanos));
        return new Handle(queue, due);
    }

    /** Runs an action when a time in nanoseconds, at least 0, has passed. */
    public Handle after(long delayNanos, Runnable action) {
        return at(Math.addExact(nowNanos, delayNanos), action);
    }

    /** When the next action is due; nothing when none is. */
    public OptionalLong nextNanos() {
        var next = queue.first();
        return next == null ? OptionalLong.empty() : OptionalLong.of(next.deadline());
    }

    /** Jumps to the next action that is due by a time and runs it; or says that there is none. */
    public boolean runNext(long untilNanos) {
        var next = queue.first();
        if (next == null || next.deadline() > untilNanos) {
            return false;
        }
        nowNanos = next.deadline();
        queue.remove(next);
        next.action.run();
        return true;
    }

    /** Moves time forward, running all that is due by then, also what becomes due meanwhile. */
    public void advanceTo(long nanos) {
        long until = Math.max(nanos, nowNanos);
        while (runNext(until)) {
            // each action moves time to where it is due
        }
        nowNanos = until;
    }

    private static final class Due extends TimerHeap.Entry {
        private final Runnable action;

        Due(Runnable action) {
            this.action = action;
        }
    }

    /** Something that is due once, unless it is cancelled before. */
    public static final class Handle {
        private final TimerHeap<Due> queue;
        private final Due due;

        private Handle(TimerHeap<Due> queue, Due due) {
            this.queue = queue;
            this.due = due;
        }

        /** Whether the action has run or was cancelled. */
        public boolean isDone() {
            return !due.isActive();
        }

        /** Makes sure that the action does not run, if it has not yet. */
        public void cancel() {
            queue.remove(due);
        }
    }
}
