package dev.gyre.replica.thread;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.raft.RaftProblem;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.client.ClientCore;
import dev.gyre.replica.client.Submission;
import dev.gyre.replica.client.Transport;
import dev.gyre.replica.wire.Answer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs requests of any thread on the thread of a node or a client, in order, and returns their outcomes as futures. The
 * requests that accumulate while that thread is busy cost it one wake-up.
 */
@SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity.
public final class FutureBridge {
    /** Twice as many as a client lets wait. More can accumulate only while the one thread is stuck. */
    private static final int MAX_PENDING = 1 << 17;

    private final Executor loop;
    private final BooleanSupplier wouldDeadlock;
    private final Runnable beforeWaiting = this::prepareToWait;
    private final Completions completions;
    private final Queue<Runnable> requests = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isTakeScheduled = new AtomicBoolean();
    private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();
    private volatile Optional<Problem> endReason = Optional.empty();

    /**
     * @param loop runs actions on the one thread, or discards them once that has ended
     * @param transport the timers of that thread
     * @param wouldDeadlock returns whether the calling thread has to return before any request can be served
     */
    public FutureBridge(Executor loop, Transport transport, BooleanSupplier wouldDeadlock) {
        this.loop = loop;
        this.wouldDeadlock = wouldDeadlock;
        completions = new Completions(transport, this::wake);
    }

    /** Starts a request, and returns a future that completes with its value or, exceptionally, with its error. */
    public <T> CompletableFuture<T> call(Supplier<Promise<T>> request) {
        var future = new GuardedFuture<T>(beforeWaiting);
        start(future, () -> {
            try {
                request.get().whenDone(outcome -> finish(future, () -> complete(future, outcome)));
            } catch (RuntimeException refusal) {
                finish(future, () -> future.completeExceptionally(refusal));
            }
        });
        return future;
    }

    /** Submits a command, with as few objects as possible. Its reply is decoded by the thread that completes it. */
    public <R> CompletableFuture<R> submit(ClientCore<?, R> client, byte[] command, Duration timeout) {
        var submission = new Bridged<>(client, command, timeout);
        start(submission.future, submission);
        return submission.future;
    }

    /** A command that runs twice: on the one thread to be submitted, and on another to be completed. */
    private final class Bridged<R> extends Submission implements Runnable {
        private final ClientCore<?, R> client;
        private final CompletableFuture<R> future = new GuardedFuture<>(beforeWaiting);
        private @Nullable Outcome<Answer.Applied> outcome;

        Bridged(ClientCore<?, R> client, byte[] command, Duration timeout) {
            super(command, timeout);
            this.client = client;
        }

        @Override
        public void run() {
            if (outcome == null) {
                client.submit(this);
            } else {
                FutureBridge.complete(future, outcome.flatMap(client::decode));
            }
        }

        @Override
        protected void completed(Outcome<Answer.Applied> result) {
            outcome = result;
            finish(future, this);
        }
    }

    private void start(CompletableFuture<?> future, Runnable request) {
        pending.add(future);
        var refusal = pending.size() > MAX_PENDING
                ? Optional.of(RaftProblem.GROUP_BUSY.problem(MAX_PENDING + " requests are already waiting"))
                : endReason;
        if (refusal.isPresent()) {
            pending.remove(future);
            future.completeExceptionally(new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, refusal.get()));
        } else {
            execute(request);
        }
    }

    private void finish(CompletableFuture<?> future, Runnable completion) {
        if (pending.remove(future)) {
            completions.add(completion);
            if (isEnded()) {
                completions.runEachAlone(); // the one thread may stop before it hands them over
            }
        }
    }

    private static <T> void complete(CompletableFuture<T> future, Outcome<T> outcome) {
        switch (outcome) {
            case Outcome.Ok<T>(var value) -> future.complete(value);
            case Outcome.Failed<T>(var error) -> future.completeExceptionally(error);
            case Outcome.Unknown<T>(var error) -> future.completeExceptionally(error);
        }
    }

    /** Runs an action on the one thread, unless that has ended. */
    public void execute(Runnable action) {
        requests.add(action);
        if (!completions.holdsRequests()) {
            wake();
        }
    }

    private void wake() {
        if (!isTakeScheduled.get() && !requests.isEmpty() && !isTakeScheduled.getAndSet(true)) {
            loop.execute(this::take);
        }
    }

    /** Runs before a thread waits for a future. */
    private void prepareToWait() {
        if (wouldDeadlock.getAsBoolean()) {
            throw new IllegalStateException(
                    "a machine, or a function that reads one, must not wait for its own replica,"
                            + " which can do nothing until it returns. Make the call afterwards, for example in thenCompose");
        }
        wake();
    }

    /** Takes a bounded number of requests, so that fast senders cannot keep the one thread from its other work. */
    private void take() {
        isTakeScheduled.set(false);
        try {
            for (int count = 0; count < ReplicaProtocol.WINDOW; count++) {
                var request = requests.poll();
                if (request == null) {
                    return;
                }
                request.run();
            }
        } finally {
            wake();
        }
    }

    public boolean isEnded() {
        return endReason.isPresent();
    }

    /** Completes the pending requests, with an unknown outcome if they have none yet, and fails all later ones. */
    public void end(Problem reason) {
        endReason = Optional.of(reason);
        completions.runEachAlone();
        var error = new RpcError(ErrorCode.TIMEOUT, reason.prefixed("the outcome is unknown, because "));
        for (var future : List.copyOf(pending)) {
            if (pending.remove(future)) {
                Thread.startVirtualThread(() -> future.completeExceptionally(error));
            }
        }
    }
}
