package dev.gyre.replica.node;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the tasks that use the replicated state, one at a time and in order, and reports their results on the node's
 * thread.
 *
 * <p>A short task on a machine in memory runs directly. All other tasks, and those that arrive behind them, run in
 * batches on a background thread, while the node continues to send heartbeats, vote and replicate. Raft's delivery is
 * held until a batch of entries is done, so the backlog stays in Raft, whose admission control bounds it.
 */
final class StateExecutor {
    /** The number of queries that may wait for the state, which is as many as a node has open proposals. */
    private static final int MAX_WAITING = 1 << 16;

    /** The pause before a batch is offered again to a host whose background threads are all taken. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(10);

    /** Work on the state, which returns what remains to be done on the node's thread. It throws no exception. */
    private interface Task {
        Runnable run();
    }

    private static final class Batch {
        final List<Task> tasks = new ArrayList<>();
        final List<Runnable> completions = new ArrayList<>();
        final Promise<Boolean> done = new Promise<>();
        boolean holdsDelivery;
        boolean isStarted;

        boolean run() {
            isStarted = true;
            tasks.forEach(task -> completions.add(task.run()));
            return true;
        }
    }

    private final NodeContext<?, Runnable> node;
    private final Consumer<Promise<?>> holdDelivery;
    private final boolean mayBlock;
    private Batch next = new Batch();
    private boolean isBusy;

    /** @param mayBlock whether every task has to run in the background */
    StateExecutor(NodeContext<?, Runnable> node, Consumer<Promise<?>> holdDelivery, boolean mayBlock) {
        this.node = node;
        this.holdDelivery = holdDelivery;
        this.mayBlock = mayBlock;
    }

    /**
     * Runs work that changes or stores the state. If it fails, the node stops.
     *
     * @param activity completes the sentence "the replica cannot …"
     */
    <T> void update(Supplier<String> activity, Callable<T> work, Consumer<T> then) {
        submit(
                task(work, then, failure -> {
                    throw new InvariantViolation(
                            "the replica cannot " + activity.get() + ": " + describe(failure), failure);
                }),
                mayBlock,
                true);
    }

    /** Runs work that visits the whole state, and so is too slow for the node's thread. */
    <T> void scan(Callable<T> work, Consumer<T> then, Consumer<String> onFailure) {
        submit(task(work, then, failure -> onFailure.accept(describe(failure))), true, true);
    }

    /** Runs work that reads a part of the state. An exception becomes the outcome of the promise. */
    <T> Promise<T> read(Callable<T> work) {
        if (next.tasks.size() >= MAX_WAITING) {
            return Promise.of(Outcome.of(new RpcError(
                    ErrorCode.TEMPORARILY_UNAVAILABLE, MAX_WAITING + " reads are waiting for the state machine")));
        }
        var promise = new Promise<T>();
        submit(
                () -> {
                    var outcome = Outcome.attempt(work);
                    return () -> promise.complete(outcome);
                },
                mayBlock,
                false);
        return promise;
    }

    private static String describe(Exception failure) {
        boolean isExplained = failure instanceof InvariantViolation || failure.getClass() == IOException.class;
        return isExplained ? String.valueOf(failure.getMessage()) : failure.toString();
    }

    private static <T> Task task(Callable<T> work, Consumer<T> then, Consumer<Exception> onFailure) {
        return () -> {
            try {
                T result = work.call();
                return () -> then.accept(result);
            } catch (Exception failure) {
                return () -> onFailure.accept(failure);
            }
        };
    }

    private void submit(Task task, boolean isSlow, boolean holdsDelivery) {
        if (!isSlow && !isBusy) {
            task.run().run();
            return;
        }
        next.tasks.add(task);
        if (holdsDelivery && !next.holdsDelivery) {
            next.holdsDelivery = true;
            holdDelivery.accept(next.done);
        }
        if (!isBusy) {
            isBusy = true;
            // The signal arrives after the entries that Raft has already delivered, which therefore join this batch.
            node.vitalSignals().send(this::startNext);
        }
    }

    private void startNext() {
        var batch = next;
        next = new Batch();
        start(batch);
    }

    private void start(Batch batch) {
        // The host's outcome may be unknown whether or not the work ran, so the batch itself records how far it got.
        node.background(batch::run).whenDone(outcome -> node.vitalSignals().send(() -> finish(batch, outcome)));
    }

    private void finish(Batch batch, Outcome<Boolean> outcome) {
        if (!batch.isStarted) {
            node.timers().after(RETRY_DELAY, () -> start(batch));
            return;
        }
        if (batch.completions.size() < batch.tasks.size()) {
            throw new InvariantViolation("the state machine was stopped by an error: " + outcome);
        }
        batch.completions.forEach(Runnable::run);
        if (next.tasks.isEmpty()) {
            isBusy = false;
        } else {
            startNext();
        }
        batch.done.complete(new Outcome.Ok<>(true));
    }
}
