package dev.gyre.core.loop;

import dev.gyre.core.RpcError;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Background work that keeps its unexpected exception for the log, because its outcome has no stack trace. */
final class WatchedWork<T> implements Callable<T> {
    private final Callable<T> work;
    private volatile @Nullable Throwable failure;

    WatchedWork(Callable<T> work) {
        this.work = work;
    }

    @Override
    public T call() throws Exception {
        try {
            return work.call();
        } catch (RpcError | InterruptedException expected) { // a shutdown interrupts the work
            throw expected;
        } catch (Exception | StackOverflowError e) {
            failure = e;
            throw e;
        }
    }

    Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }
}
