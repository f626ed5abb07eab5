package dev.gyre.stream.async;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** A limit on the asynchronous tasks that run at a time. The others wait in order; the caller bounds their number. */
public final class TaskLimit {
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private int free;
    private boolean isStarting;

    public TaskLimit(int limit) {
        this.free = limit;
    }

    /** Starts a task as soon as the limit allows, and returns a promise of its outcome. */
    public <T> Promise<T> run(Supplier<Promise<T>> task) {
        var result = new Promise<T>();
        waiting.add(() -> task.get().whenDone(outcome -> {
            free++;
            startTasks();
            result.complete(outcome);
        }));
        startTasks();
        return result;
    }

    /**
     * Runs tasks in order, and returns a promise of all their values. Once one has failed, those that have not started end with its
     * error.
     */
    public <T> Promise<List<T>> runAll(List<Supplier<Promise<T>>> tasks) {
        var errors = new ArrayList<RpcError>();
        var results = new ArrayList<Promise<T>>();
        for (var task : tasks) {
            results.add(run(() -> {
                Promise<T> result = errors.isEmpty() ? task.get() : Promise.of(Outcome.of(errors.getFirst()));
                result.whenDone(outcome -> Outcomes.error(outcome).ifPresent(errors::add));
                return result;
            }));
        }
        return Promises.all(results);
    }

    private void startTasks() {
        if (isStarting) {
            return; // a task has completed at once, and the loop below continues
        }
        isStarting = true;
        try {
            while (free > 0 && !waiting.isEmpty()) {
                free--;
                waiting.remove().run();
            }
        } finally {
            isStarting = false;
        }
    }
}
