package dev.gyre.raft.engine;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import java.time.Duration;

/** Bounds the wait for work of the application, which may never return. */
final class Deadlines {
    private Deadlines() {}

    /** Returns a promise of whether another has completed within a limit. */
    static Promise<Boolean> within(NodeContext<?, Runnable> node, Duration limit, Promise<?> work) {
        var result = new Promise<Boolean>();
        var timer = node.timers().after(limit, () -> complete(result, false));
        work.whenDone(outcome -> {
            timer.cancel();
            complete(result, true);
        });
        return result;
    }

    private static void complete(Promise<Boolean> result, boolean isInTime) {
        if (!result.isDone()) {
            result.complete(new Outcome.Ok<>(isInTime));
        }
    }
}
