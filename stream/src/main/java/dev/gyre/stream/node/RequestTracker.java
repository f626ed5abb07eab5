package dev.gyre.stream.node;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.control.Request;
import dev.gyre.stream.control.RequestState;
import dev.gyre.stream.node.JobMessage.Answered;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The client requests that this node has accepted and not yet answered.
 *
 * <p>A request is sent to the current leader repeatedly until its id appears in the replicated state; the coordinator
 * deduplicates by that id. The answer is read from the replicated state too, so neither a change of leader nor a lost
 * message can make it wrong.
 *
 * <p>A request that times out has definitely failed if it was never sent to a leader. Otherwise its outcome is unknown.
 */
final class RequestTracker {
    /** How long to wait for an answer. A rescale of a large state takes a while. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** How long to wait for a leader to be known: enough for several elections. */
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(5);

    /** The interval at which a request is sent again. */
    static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

    /** The most pending requests; far more than a job carries out within the timeout. */
    private static final int MAX_PENDING = 256;

    private final ControlState state;
    private final BiConsumer<String, Request> sender;
    private final List<Pending> pending = new ArrayList<>();

    private static final class Pending {
        private final Request request;
        private final Promise<Answered> promise = new Promise<>();
        private final long begunNanos;
        /** The leader that the request was last sent to; empty if it was never sent. */
        private Optional<String> receiver = Optional.empty();

        private long sentNanos;

        /** When this node last knew a leader. */
        private long ledNanos;

        Pending(Request request, long begunNanos) {
            this.request = request;
            this.begunNanos = begunNanos;
            this.ledNanos = begunNanos;
        }

        /** The snapshot for a savepoint is awaited while there is a leader, since nobody else would copy it. */
        boolean isOverdue(long nowNanos) {
            boolean isForSavepoint = request instanceof Request.SnapshotNow(var id)
                    && id.startsWith(Request.SnapshotNow.SAVEPOINT_PREFIX);
            return isForSavepoint
                    ? nowNanos - ledNanos >= TIMEOUT.toNanos()
                            || nowNanos - begunNanos >= NodeHandle.SAVEPOINT_TIMEOUT.toNanos()
                    : nowNanos - begunNanos >= TIMEOUT.toNanos();
        }
    }

    /** Creates a tracker that sends a request to a leader by calling {@code sender}. */
    RequestTracker(ControlState state, BiConsumer<String, Request> sender) {
        this.state = state;
        this.sender = sender;
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    /** Accepts a request, or fails it if too many are pending. The next {@link #retry} sends it. */
    Promise<Answered> add(Request request, long nowNanos) {
        var entry = new Pending(request, nowNanos);
        if (pending.size() >= MAX_PENDING) {
            entry.promise.complete(new Outcome.Failed<>(new RpcError(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    JobProblem.JOB_QUEUE_FULL.problem(request.id() + " was rejected: " + MAX_PENDING
                            + " requests are already pending at this node; retry later"))));
        } else {
            pending.add(entry);
        }
        return entry.promise;
    }

    /**
     * Completes the requests that have an answer, fails those that have timed out, and sends the others if they are
     * due.
     */
    void retry(Optional<String> leader, long nowNanos) {
        completeAnswered();
        for (var entry : List.copyOf(pending)) {
            if (leader.isPresent()) {
                entry.ledNanos = nowNanos;
            }
            var timeout = timeout(entry, nowNanos);
            if (timeout.isPresent()) {
                complete(entry, timeout.get());
            } else if (state.request(entry.request.id()).isEmpty()) {
                leader.filter(id -> !entry.receiver.equals(leader)
                                || nowNanos - entry.sentNanos >= RETRY_INTERVAL.toNanos())
                        .ifPresent(id -> send(entry, id, nowNanos));
            }
        }
    }

    private void send(Pending entry, String leader, long nowNanos) {
        entry.receiver = Optional.of(leader);
        entry.sentNanos = nowNanos;
        sender.accept(leader, entry.request);
    }

    /** Completes the requests whose answers are in the replicated state. */
    void completeAnswered() {
        for (var entry : List.copyOf(pending)) {
            var recorded = state.request(entry.request.id());
            var code = recorded.flatMap(known -> known.problem(entry.request)).map(Problem::code);
            recorded.flatMap(RequestState::answer)
                    .ifPresent(answer -> complete(entry, new Outcome.Ok<>(new Answered(answer, code))));
        }
    }

    private static Optional<Outcome<Answered>> timeout(Pending entry, long nowNanos) {
        long age = nowNanos - entry.begunNanos;
        if (entry.receiver.isEmpty() && age >= LEADER_TIMEOUT.toNanos()) {
            return Optional.of(
                    new Outcome.Failed<>(
                            new RpcError(
                                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                                    JobProblem.JOB_LEADER_UNREACHABLE.problem(
                                            entry.request.id() + " was not started: for " + LEADER_TIMEOUT
                                                    + " this node has known no leader; retry when a majority of the voters is running"))));
        }
        return !entry.isOverdue(nowNanos)
                ? Optional.empty()
                : Optional.of(new Outcome.Unknown<>(new RpcError(
                        ErrorCode.TIMEOUT,
                        JobProblem.JOB_REQUEST_TIMED_OUT.problem(entry.request.id() + " has no outcome after "
                                + Duration.ofNanos(age).toSeconds()
                                + " seconds, and may still be carried out: check the job's status"))));
    }

    /** Removes the request before completing it, because a callback may submit the next one. */
    private void complete(Pending entry, Outcome<Answered> outcome) {
        if (pending.remove(entry)) {
            entry.promise.complete(outcome);
        }
    }
}
