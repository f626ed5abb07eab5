package dev.gyre.replica.thread;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeProblem;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.thread.Alarms;
import dev.gyre.core.thread.ElasticPool;
import dev.gyre.raft.RaftProblem;
import dev.gyre.replica.client.ClientCore;
import dev.gyre.replica.client.Scheduler;
import dev.gyre.replica.client.Submission;
import dev.gyre.replica.wire.Answer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs requests of any thread on the thread of a node or a client, in order, and returns their outcomes as futures.
 *
 * <p>That thread enforces the timeouts. In case it hangs, an {@linkplain Alarms alarm} inspects the pending requests, and
 * fails those that are overdue. It counts its rounds, so a request does not read the clock.
 */
@SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity.
public final class FutureBridge {
    /** Twice as many as a client lets wait. More can accumulate only while the one thread is stuck. */
    private static final int MAX_PENDING = 1 << 17;

    private static final long ROUND_NANOS = Duration.ofMillis(500).toNanos();

    /** The time after a timeout in which the one thread can report it, with a better explanation. */
    private static final int GRACE_ROUNDS = 3;

    private static final long NEVER = Long.MAX_VALUE;

    private final Handover handover;
    private final BooleanSupplier wouldDeadlock;
    private final @Nullable FutureBridge parent;
    private final Runnable beforeWaiting = this::prepareToWait;
    private final Set<FutureBridge> forks = ConcurrentHashMap.newKeySet();

    /** The unfinished requests, each with the round after which it is overdue. */
    private final Map<CompletableFuture<?>, Long> pending = new ConcurrentHashMap<>();

    private final AtomicLong round = new AtomicLong();
    private final AtomicBoolean isAlarmSet = new AtomicBoolean();
    private volatile Runnable onEnd = () -> {};
    private volatile Optional<Problem> endReason = Optional.empty();

    /**
     * @param loop runs actions on the one thread, or discards them once that has ended
     * @param scheduler the timers of that thread
     * @param wouldDeadlock returns whether the calling thread has to return before any request can be served
     */
    public FutureBridge(Executor loop, Scheduler scheduler, BooleanSupplier wouldDeadlock) {
        this(new Handover(loop, scheduler), wouldDeadlock, null);
    }

    FutureBridge(Handover handover, BooleanSupplier wouldDeadlock, @Nullable FutureBridge parent) {
        this.handover = handover;
        this.wouldDeadlock = wouldDeadlock;
        this.parent = parent;
    }

    /** Returns a bridge for a further client, which shares the queues of this one, and ends with it at the latest. */
    public FutureBridge fork() {
        var fork = new FutureBridge(handover, wouldDeadlock, this);
        forks.add(fork);
        endReason.ifPresent(fork::end);
        return fork;
    }

    /** Starts a request, and returns a future that completes with its value or, exceptionally, with its error. */
    public <T> CompletableFuture<T> call(Supplier<Promise<T>> request) {
        return call(request, NEVER);
    }

    /** Starts a request that has a timeout. Its future completes soon after that, even if the one thread hangs. */
    public <T> CompletableFuture<T> call(Supplier<Promise<T>> request, Duration timeout) {
        return call(request, lastRoundOf(timeout));
    }

    private <T> CompletableFuture<T> call(Supplier<Promise<T>> request, long lastRound) {
        var future = new GuardedFuture<T>(beforeWaiting);
        start(future, lastRound, () -> {
            try {
                request.get().whenDone(outcome -> finish(future, () -> complete(future, outcome)));
            } catch (RuntimeException refusal) {
                finish(future, () -> future.completeExceptionally(refusal));
            }
        });
        return future;
    }

    /**
     * Starts a command or a query, with as few objects as possible.
     *
     * @param sender runs on the one thread
     * @param decoder runs on the thread that completes the future
     */
    public <T> CompletableFuture<T> submit(
            ClientCore<?, ?> core,
            Consumer<Submission> sender,
            byte[] command,
            Duration timeout,
            Function<Answer.Applied, Outcome<T>> decoder) {
        var submission = new Bridged<>(core, sender, command, timeout, decoder);
        start(submission.future, lastRoundOf(timeout), submission);
        return submission.future;
    }

    /** A command that runs twice: on the one thread to be submitted, and on another to be completed. */
    private final class Bridged<T> extends Submission implements Runnable {
        private final ClientCore<?, ?> core;
        private final Consumer<Submission> sender;
        private final Function<Answer.Applied, Outcome<T>> decoder;
        private final CompletableFuture<T> future = new GuardedFuture<>(beforeWaiting);
        private @Nullable Outcome<Answer.Applied> outcome;

        Bridged(
                ClientCore<?, ?> core,
                Consumer<Submission> sender,
                byte[] command,
                Duration timeout,
                Function<Answer.Applied, Outcome<T>> decoder) {
            super(command, timeout);
            this.core = core;
            this.sender = sender;
            this.decoder = decoder;
        }

        @Override
        public void run() {
            if (outcome != null) {
                deliver(outcome);
            } else if (pending.containsKey(future)) {
                sender.accept(this);
            }
        }

        private void deliver(Outcome<Answer.Applied> answer) {
            var result = answer.flatMap(decoder);
            if (ClientCore.seemsRenamed(result)) {
                var unused = call(() -> core.learnReplies().map(done -> true), ClientCore.DESCRIBE_TIMEOUT)
                        .whenComplete((done, failure) -> FutureBridge.complete(future, answer.flatMap(decoder)));
            } else {
                FutureBridge.complete(future, result);
            }
        }

        @Override
        protected void completed(Outcome<Answer.Applied> result) {
            outcome = result;
            finish(future, this);
        }
    }

    private void start(CompletableFuture<?> future, long lastRound, Runnable request) {
        pending.put(future, lastRound);
        var refusal = pending.size() > MAX_PENDING || handover.waiting() > MAX_PENDING
                ? Optional.of(RaftProblem.GROUP_BUSY.problem(MAX_PENDING + " requests are already waiting"))
                : endReason;
        if (refusal.isPresent()) {
            pending.remove(future);
            future.completeExceptionally(new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, refusal.get()));
            return;
        }
        if (lastRound != NEVER) {
            setAlarm();
        }
        execute(request);
    }

    private void finish(CompletableFuture<?> future, Runnable completion) {
        if (pending.remove(future) != null) {
            handover.completions().add(completion);
            if (isEnded()) {
                handover.completions().runEachAlone(); // the one thread may stop before it hands them over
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
        handover.execute(action);
    }

    /** Runs before a thread waits for a future. */
    private void prepareToWait() {
        if (wouldDeadlock.getAsBoolean()) {
            throw new IllegalStateException(
                    "a machine, or a function that reads one, must not wait for its own replica,"
                            + " which can do nothing until it returns. Make the call afterwards, for example in thenCompose");
        }
        handover.wake();
    }

    // ---- overdue requests

    private long lastRoundOf(Duration timeout) {
        return round.get() + Math.ceilDiv(TimeUnit.NANOSECONDS.convert(timeout), ROUND_NANOS) + GRACE_ROUNDS;
    }

    private void setAlarm() {
        if (!isAlarmSet.get() && !isAlarmSet.getAndSet(true)) {
            var unused = Alarms.after(ROUND_NANOS, this::failOverdue);
        }
    }

    private void failOverdue() {
        isAlarmSet.set(false);
        long current = round.incrementAndGet();
        pending.forEach((future, lastRound) -> {
            if (lastRound < current) {
                abandon(
                        future,
                        NodeProblem.NODE_UNREACHABLE.problem(
                                "the thread that serves this client has not reacted to the timeout: take a thread dump"));
            } else if (lastRound != NEVER) {
                setAlarm();
            }
        });
    }

    private void abandon(CompletableFuture<?> future, Problem reason) {
        if (pending.remove(future) != null) {
            ElasticPool.CALLBACKS.execute(() -> future.completeExceptionally(
                    new RpcError(ErrorCode.TIMEOUT, reason.prefixed("the outcome is unknown, because "))));
        }
    }

    // ---- the end

    /** Sets the action that {@link #end} runs on its calling thread. */
    public void onEnd(Runnable action) {
        onEnd = action;
    }

    public boolean isEnded() {
        return endReason.isPresent();
    }

    /** Completes the pending requests, with an unknown outcome if they have none yet, and fails all later ones. */
    public void end(Problem reason) {
        endReason = Optional.of(reason);
        onEnd.run();
        forks.forEach(fork -> fork.end(reason));
        if (parent == null) {
            handover.completions().runEachAlone();
        } else {
            parent.forks.remove(this);
        }
        pending.keySet().forEach(future -> abandon(future, reason));
    }
}
