package dev.gyre.raft.shared;

import dev.gyre.core.InvariantViolation;
import dev.gyre.core.NodeContext;
import dev.gyre.core.RpcError;
import dev.gyre.core.StorageException;
import dev.gyre.core.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The node's event loop as Raft uses it: a clock, timers and signals that run actions, and the end of the turn.
 *
 * <p>In each turn, a host first delivers the messages that are waiting for the node and then fires its timers. A timer
 * with no delay therefore marks the end of the turn. Groups defer work to that point in order to batch it: all
 * proposals of a turn go into one append, all writes into one fsync, and all heartbeats for a peer into one message.
 *
 * <p>Each group has a {@linkplain #newScope scope} of the loop, whose timers end together when the group is stopped.
 */
public final class EventLoop {
    private final NodeContext<?, Runnable> node;
    private final Runnable flush;
    private final Timer turnEnd;
    private final ArrayDeque<Runnable> turnEndTasks;
    private final List<Timer> timers = new ArrayList<>();
    private boolean areTimersCancelled;

    /** @param flush runs at each requested end of a turn, after the tasks given to {@link #atTurnEnd} */
    public EventLoop(NodeContext<?, Runnable> node, Runnable flush) {
        this.node = node;
        this.flush = flush;
        this.turnEndTasks = new ArrayDeque<>();
        this.turnEnd = stoppedTimer(this::endTurn);
    }

    private EventLoop(EventLoop parent) {
        this.node = parent.node;
        this.flush = parent.flush;
        this.turnEndTasks = parent.turnEndTasks;
        this.turnEnd = parent.turnEnd;
    }

    /** Returns a view of this loop that has its own timers. This loop keeps no reference to it. */
    public EventLoop newScope() {
        return new EventLoop(this);
    }

    /** Cancels the timers of this scope for good. Signals and tasks for the end of a turn continue to run. */
    public void cancelTimers() {
        areTimersCancelled = true;
        timers.forEach(Timer::cancel);
    }

    public String nodeId() {
        return node.nodeId();
    }

    public long nowNanos() {
        return node.nowNanos();
    }

    public RandomGenerator random() {
        return node.random();
    }

    /**
     * Returns a timer that runs {@code action} when it fires. It is inactive until it is reset. It lives as long as its
     * scope, so reuse it rather than creating one for each occasion.
     */
    public Timer stoppedTimer(Runnable action) {
        var timer = node.timers().after(Duration.ZERO, action);
        timer.cancel();
        timers.add(timer);
        return new ScopedTimer(timer);
    }

    private final class ScopedTimer implements Timer {
        private final Timer timer;

        ScopedTimer(Timer timer) {
            this.timer = timer;
        }

        @Override
        public void cancel() {
            timer.cancel();
        }

        @Override
        public void reset() {
            if (!areTimersCancelled) {
                timer.reset();
            }
        }

        @Override
        public void reset(Duration delay) {
            if (!areTimersCancelled) {
                timer.reset(delay);
            }
        }

        @Override
        public boolean isActive() {
            return timer.isActive();
        }
    }

    /** Runs {@code action} after the current event and after all signals that the node has sent so far. */
    public void signal(Runnable action) {
        node.signals().send(action);
    }

    /** Runs {@code task} at the end of this turn. A task that is added during the end of a turn runs in that turn. */
    public void atTurnEnd(Runnable task) {
        turnEndTasks.add(task);
        requestFlush();
    }

    /** Ensures that the flush action runs at the end of this turn, or of the next if this one is already ending. */
    public void requestFlush() {
        if (!turnEnd.isActive()) {
            turnEnd.reset();
        }
    }

    private void endTurn() {
        while (!turnEndTasks.isEmpty()) {
            turnEndTasks.removeFirst().run();
        }
        flush.run();
    }

    /** Runs an action that must not be left half done: an unexpected exception stops the node. */
    public void runVital(Runnable action) {
        try {
            action.run();
        } catch (Exception e) {
            throw fatalIfUnexpected(e);
        }
    }

    /** Returns {@code e} if Raft throws it on purpose, and otherwise an exception that stops the node. */
    public RuntimeException fatalIfUnexpected(Exception e) {
        boolean isExpected = e instanceof RpcError || e instanceof StorageException || e instanceof InvariantViolation;
        return isExpected ? (RuntimeException) e : new InvariantViolation("Raft at " + nodeId() + " failed: " + e, e);
    }
}
