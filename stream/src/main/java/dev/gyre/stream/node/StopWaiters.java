package dev.gyre.stream.node;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;

/** The requests that wait for the job to stop. Each waits briefly, and is repeated for as long as its sender is there. */
final class StopWaiters {
    /** Well below the timeouts of status requests and of proxies. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(4);

    private record Waiter(Promise<Boolean> promise, long sinceNanos) {}

    private final BooleanSupplier hasStopped;
    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();

    StopWaiters(BooleanSupplier hasStopped) {
        this.hasStopped = hasStopped;
    }

    /** Returns a promise of whether the job has stopped, which completes when it has or after a few seconds. */
    Promise<Boolean> add(long nowNanos) {
        var promise = new Promise<Boolean>();
        waiters.add(new Waiter(promise, nowNanos));
        update(nowNanos);
        return promise;
    }

    void update(long nowNanos) {
        boolean isOver = !waiters.isEmpty() && hasStopped.getAsBoolean();
        while (!waiters.isEmpty() && (isOver || nowNanos - waiters.element().sinceNanos >= MAX_WAIT.toNanos())) {
            waiters.remove().promise.complete(new Outcome.Ok<>(isOver));
        }
    }
}
