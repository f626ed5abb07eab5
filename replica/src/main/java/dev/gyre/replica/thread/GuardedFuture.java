package dev.gyre.replica.thread;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A future that runs an action before a thread waits for it. The action throws if the wait would never end. */
final class GuardedFuture<T extends @Nullable Object> extends CompletableFuture<T> {
    private final Runnable beforeWaiting;

    GuardedFuture(Runnable beforeWaiting) {
        this.beforeWaiting = beforeWaiting;
    }

    private void prepareToWait() {
        if (!isDone()) {
            beforeWaiting.run();
        }
    }

    @Override
    public T join() {
        prepareToWait();
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        prepareToWait();
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        prepareToWait();
        return super.get(timeout, unit);
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new GuardedFuture<>(beforeWaiting);
    }
}
