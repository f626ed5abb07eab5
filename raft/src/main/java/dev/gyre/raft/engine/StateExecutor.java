package dev.gyre.raft.engine;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.health.Part;
import dev.gyre.core.health.Section;
import dev.gyre.core.health.Watch;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.engine.State.Place;
import dev.gyre.raft.group.Promises;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks that use the replicated state, one at a time and in order, and reports their results on the node's
 * thread.
 *
 * <p>A short task on a state in memory runs on the node's thread, directly unless others are waiting. Slow tasks run
 * on a background thread, as do batches of all tasks on a state on disk, while the node continues to send heartbeats, vote
 * and replicate. Raft's delivery is held meanwhile, so the backlog stays in Raft, whose admission control bounds it.
 */
final class StateExecutor {
    /** The number of reads that may wait for the state, which is as many as a node has open proposals. */
    private static final int MAX_WAITING = 1 << 16;

    /** The node for which the current thread is running a task, if there is one. */
    private static final ThreadLocal<@Nullable NodeContext<?, ?>> SERVED = new ThreadLocal<>();

    /** @param activity completes the sentence "the replica cannot …" */
    private record Task<T>(
            Supplier<String> activity,
            Callable<T> work,
            Consumer<Attempt<T>> then,
            Supplier<Place> place,
            boolean holdsDelivery) {}

    private final NodeContext<?, Runnable> node;
    private final Consumer<Promise<?>> holdDelivery;
    private final boolean mayBlock;
    private final Watch watch;
    private final ArrayDeque<Task<?>> queue = new ArrayDeque<>();

    /** Excludes the threads that use the state outside a task: Raft's reader of snapshots, and one that closes it. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Runnable afterBackground;

    private boolean isBusy;
    private boolean isPaused;
    private int holdingTasks;
    private Promise<Boolean> hold = new Promise<>();

    /** The activity of the latest task. */
    private volatile Supplier<String> activity = () -> "start";

    private volatile Supplier<String> remark = () -> "";

    /**
     * @param mayBlock whether every task has to run in the background
     * @param health reports a task that is stuck
     * @param afterBackground runs on the node's thread when background tasks have ended
     */
    StateExecutor(
            NodeContext<?, Runnable> node,
            Consumer<Promise<?>> holdDelivery,
            boolean mayBlock,
            String group,
            Section health,
            Runnable afterBackground) {
        this.afterBackground = afterBackground;
        this.node = node;
        this.holdDelivery = holdDelivery;
        this.mayBlock = mayBlock;
        var nodeId = node.nodeId();
        this.watch = health.watch(
                Part.APPLY,
                "state machine " + group,
                seconds -> "the state machine has been trying to " + activity.get() + " for " + seconds + " s, so "
                        + nodeId + " applies nothing and avoids leading."
                        + " Take a thread dump, and check the machine's disk and locks" + remark.get());
    }

    /** Runs work that changes or stores the state. If it fails, the node stops. */
    <T> void update(Supplier<String> activity, boolean isSlow, Callable<T> work, Consumer<T> then) {
        update(activity, isSlow ? () -> Place.BACKGROUND : () -> Place.NODE, work, then);
    }

    /** @param place is asked on the node's thread when it is the task's turn, and may read a state in memory */
    <T> void update(Supplier<String> activity, Supplier<Place> place, Callable<T> work, Consumer<T> then) {
        Consumer<Attempt<T>> completion = result -> {
            var failure = result.failure();
            if (failure.isPresent()) {
                throw Attempt.fatal("the replica cannot " + activity.get(), failure.get());
            }
            then.accept(result.get());
        };
        submit(new Task<>(activity, work, completion, place, true));
    }

    /** Runs work that may block, and whose failure leaves the state intact. */
    <T> void attempt(String activity, Callable<T> work, Consumer<Attempt<T>> then) {
        submit(new Task<>(() -> activity, work, then, () -> Place.BACKGROUND, true));
    }

    /**
     * Lends a state in memory to a user, after the waiting tasks. No task runs until the user's promise completes.
     *
     * @param user is called on the node's thread
     */
    void pause(Supplier<Promise<?>> user) {
        enqueue(new Task<>(() -> "pause", () -> true, turn -> pauseUntil(user.get()), () -> Place.NODE, true));
    }

    private void pauseUntil(Promise<?> end) {
        if (!end.isDone()) {
            isPaused = true;
            holdingTasks++;
            end.whenDone(outcome -> node.vitalSignals().send(() -> {
                isPaused = false;
                release();
                proceed();
            }));
        }
    }

    /** Runs work that reads a part of the state. The promise fails only if too many reads are waiting. */
    <T> Promise<Attempt<T>> read(Supplier<Place> place, Callable<T> work) {
        if (queue.size() >= MAX_WAITING) {
            return Promises.unavailable(
                    RaftProblem.GROUP_BUSY.problem(MAX_WAITING + " reads are waiting for the state machine"));
        }
        var promise = new Promise<Attempt<T>>();
        submit(new Task<>(
                () -> "serve a read", work, result -> promise.complete(new Outcome.Ok<>(result)), place, false));
        return promise;
    }

    void explainStallsWith(Supplier<String> latest) {
        remark = latest;
    }

    static boolean isInsideTask(NodeContext<?, ?> node) {
        return node.equals(SERVED.get());
    }

    boolean isBusy() {
        return isBusy;
    }

    ReentrantLock lock() {
        return lock;
    }

    private Place placeOf(Task<?> task) {
        return mayBlock ? Place.BACKGROUND_BATCH : task.place.get();
    }

    private void submit(Task<?> task) {
        if (isBusy || placeOf(task) != Place.NODE) {
            enqueue(task);
        } else {
            run(task).run();
        }
    }

    private void enqueue(Task<?> task) {
        queue.addLast(task);
        if (task.holdsDelivery && holdingTasks++ == 0) {
            hold = new Promise<>();
            holdDelivery.accept(hold);
        }
        if (!isBusy) {
            isBusy = true;
            // The signal arrives after the entries that Raft has already delivered, which therefore join this batch.
            node.vitalSignals().send(this::proceed);
        }
    }

    /** Runs a task, and returns what remains to be done on the node's thread. */
    private <T> Runnable run(Task<T> task) {
        var outer = SERVED.get();
        lock.lock();
        try {
            SERVED.set(node);
            begin(task);
            var result = Attempt.of(task.work);
            return () -> task.then.accept(result);
        } finally {
            watch.end();
            SERVED.set(outer);
            lock.unlock();
        }
    }

    private void proceed() {
        while (!queue.isEmpty() && placeOf(queue.getFirst()) == Place.NODE) {
            var task = queue.removeFirst();
            run(task).run();
            finished(task);
            if (isPaused) {
                return;
            }
        }
        if (queue.isEmpty()) {
            isBusy = false;
            return;
        }
        var batch = new ArrayList<Task<?>>();
        boolean isBatch = placeOf(queue.getFirst()) == Place.BACKGROUND_BATCH;
        do {
            batch.add(queue.removeFirst());
        } while (isBatch && !queue.isEmpty() && placeOf(queue.getFirst()) == Place.BACKGROUND_BATCH);
        begin(batch.getFirst());
        Background.run(node, () -> runAll(batch), completions -> {
            watch.end();
            completions.get().forEach(Runnable::run);
            afterBackground.run();
            batch.forEach(this::finished);
            proceed();
        });
    }

    private List<Runnable> runAll(List<Task<?>> batch) {
        var completions = new ArrayList<Runnable>(batch.size());
        for (var task : batch) {
            completions.add(run(task));
        }
        watch.begin(); // until the node's thread has the results
        return completions;
    }

    private void finished(Task<?> task) {
        if (task.holdsDelivery) {
            release();
        }
    }

    private void release() {
        if (--holdingTasks == 0) {
            hold.complete(new Outcome.Ok<>(true));
        }
    }

    private void begin(Task<?> task) {
        activity = task.activity;
        watch.begin();
    }
}
