package dev.gyre.raft.node;

import dev.gyre.core.Promise;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * A queue for each group name, so that stopping, deleting and starting groups of one name happen in the order in which
 * they were requested. A name takes no memory while its queue is empty.
 */
final class NameQueues {
    private final Map<String, Promise<?>> lastByName = new LinkedHashMap<>();

    /** Runs {@code action} after the operations that are queued for {@code name}; immediately if there are none. */
    void afterQueued(String name, Runnable action) {
        var last = lastByName.get(name);
        if (last == null) {
            action.run();
        } else {
            last.whenDone(outcome -> action.run());
        }
    }

    /** Queues an operation, and returns the promise of its outcome. */
    <T> Promise<T> enqueue(String name, Supplier<Promise<T>> operation) {
        var done = new Promise<T>();
        var previous = lastByName.put(name, done);
        done.whenDone(outcome -> lastByName.remove(name, done));
        if (previous == null) {
            operation.get().whenDone(done::complete);
        } else {
            previous.then(outcome -> operation.get()).whenDone(done::complete);
        }
        return done;
    }
}
