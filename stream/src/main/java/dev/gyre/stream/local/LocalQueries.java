package dev.gyre.stream.local;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.stream.lookup.StateQueries;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Passes the queries of application threads to a node's thread, and their outcomes back. Thread-safe. */
public final class LocalQueries {
    /** How long a query waits for the node, whose thread a function of the job may be blocking. */
    private static final long TIMEOUT_SECONDS = 120;

    private final CompletableFuture<Node> node = new CompletableFuture<>();
    /** For each query that has been passed to the node, the action that fails it. */
    private final Set<Runnable> pending = ConcurrentHashMap.newKeySet();

    private volatile boolean isClosed;

    private record Node(Executor thread, StateQueries reader) {}

    /** Sets the node that answers queries, and the executor of its thread. */
    public void connect(Executor thread, StateQueries reader) {
        node.complete(new Node(thread, reader));
    }

    /** Starts a query on the node's thread. The future is completed on another, so its callbacks cannot delay the job. */
    public <T> CompletableFuture<Outcome<T>> submit(Function<StateQueries, Promise<T>> query) {
        var outcome = new CompletableFuture<Outcome<T>>();
        Runnable abort = () -> outcome.complete(failed(ErrorCode.ABORT, "the job is closed"));
        pending.add(abort);
        if (isClosed || pending.size() > StateQueries.MAX_PENDING) {
            pending.remove(abort);
            return CompletableFuture.completedFuture(
                    isClosed ? failed(ErrorCode.ABORT, "the job is closed") : StateQueries.overloaded());
        }
        var connected = node.join(); // a job is returned to its caller only after its nodes have started
        connected.thread.execute(() -> query.apply(connected.reader).whenDone(result -> {
            pending.remove(abort);
            outcome.complete(result);
        }));
        return outcome.completeOnTimeout(
                        failed(
                                ErrorCode.TEMPORARILY_UNAVAILABLE,
                                "the query was not answered within " + TIMEOUT_SECONDS
                                        + " seconds: a function, source or sink may be blocking the job's first worker"),
                        TIMEOUT_SECONDS,
                        TimeUnit.SECONDS)
                .thenApplyAsync(Function.identity());
    }

    private static <T> Outcome<T> failed(ErrorCode code, String text) {
        return new Outcome.Failed<>(new RpcError(code, text));
    }

    /** Fails the queries in progress, and all later ones. */
    public void close() {
        isClosed = true;
        pending.forEach(Runnable::run);
    }
}
