package dev.gyre.replica.thread;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Runs requests of any thread on the thread of a node or a client, and returns their promises as futures.
 *
 * <p>Each future is completed on a virtual thread of its own. An application's callback may therefore block, even on
 * another request, without stopping the node.
 */
@SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity.
public final class FutureBridge {
    private final Executor loop;
    private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();
    private volatile Optional<String> endReason = Optional.empty();

    /** @param loop runs actions on the one thread, or discards them once that has ended */
    public FutureBridge(Executor loop) {
        this.loop = loop;
    }

    /** Starts a request, and returns a future that completes with its value or, exceptionally, with its error. */
    public <T> CompletableFuture<T> call(Supplier<Promise<T>> request) {
        var future = new CompletableFuture<T>();
        pending.add(future);
        var reason = endReason;
        if (reason.isPresent()) {
            pending.remove(future);
            future.completeExceptionally(new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, reason.get()));
        } else {
            loop.execute(() -> start(request, future));
        }
        return future;
    }

    private <T> void start(Supplier<Promise<T>> request, CompletableFuture<T> future) {
        try {
            request.get().whenDone(outcome -> complete(future, outcome));
        } catch (RpcError | IllegalArgumentException | IllegalStateException refusal) {
            finish(future, () -> future.completeExceptionally(refusal));
        }
    }

    private <T> void complete(CompletableFuture<T> future, Outcome<T> outcome) {
        finish(future, () -> {
            switch (outcome) {
                case Outcome.Ok<T>(var value) -> future.complete(value);
                case Outcome.Failed<T>(var error) -> future.completeExceptionally(error);
                case Outcome.Unknown<T>(var error) -> future.completeExceptionally(error);
            }
        });
    }

    private void finish(CompletableFuture<?> future, Runnable completion) {
        if (pending.remove(future)) {
            Thread.startVirtualThread(completion);
        }
    }

    /** Runs an action on the one thread, unless that has ended. */
    public void execute(Runnable action) {
        loop.execute(action);
    }

    public boolean isEnded() {
        return endReason.isPresent();
    }

    /** Completes the pending requests with an unknown outcome, and fails all later ones. */
    public void end(String reason) {
        endReason = Optional.of(reason);
        var error = new RpcError(ErrorCode.TIMEOUT, "the outcome is unknown, because " + reason);
        for (var future : pending) {
            finish(future, () -> future.completeExceptionally(error));
        }
    }
}
