package dev.gyre.replica.thread;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A future that refuses to be waited for by the very thread that would have to complete it. */
final class GuardedFuture<T extends @Nullable Object> extends CompletableFuture<T> {
    private final BooleanSupplier wouldDeadlock;

    GuardedFuture(BooleanSupplier wouldDeadlock) {
        this.wouldDeadlock = wouldDeadlock;
    }

    private void requireMayWait() {
        if (!isDone() && wouldDeadlock.getAsBoolean()) {
            throw new IllegalStateException(
                    "a machine, or a function that reads one, must not wait for its own replica,"
                            + " which can do nothing until it returns. Make the call afterwards, for example in thenCompose");
        }
    }

    @Override
    public T join() {
        requireMayWait();
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        requireMayWait();
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        requireMayWait();
        return super.get(timeout, unit);
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new GuardedFuture<>(wouldDeadlock);
    }
}
