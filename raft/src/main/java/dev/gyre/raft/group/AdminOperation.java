package dev.gyre.raft.group;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.loop.LeaderHint;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.core.Answer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The promise of the membership change or leadership transfer that is in progress at this node, if there is one.
 *
 * @param <T> the target of the operation, which is also its result
 */
final class AdminOperation<T> {
    private @Nullable T target;
    private @Nullable Promise<T> promise;

    /** Returns the promise for a request, given the core's answer. There is no answer before the start. */
    Promise<T> track(T wanted, Optional<Answer> answer) {
        if (answer.isEmpty()) {
            return refused(
                    ErrorCode.TEMPORARILY_UNAVAILABLE, RaftProblem.GROUP_STARTING.problem("the node is starting"));
        }
        return switch (answer.get()) {
            case Answer.Started() -> {
                target = wanted;
                promise = new Promise<>();
                yield promise;
            }
            case Answer.NotLeader(var leader) ->
                refused(
                        ErrorCode.TEMPORARILY_UNAVAILABLE,
                        leader.map(name -> RaftProblem.NOT_LEADER.problem(LeaderHint.of(name) + ": ask there"))
                                .orElse(RaftProblem.NO_LEADER.problem("no leader is known")));
            case Answer.Overloaded(var reason) ->
                refused(ErrorCode.TEMPORARILY_UNAVAILABLE, RaftProblem.GROUP_CHANGE_IN_PROGRESS.problem(reason));
            case Answer.Refused(var reason) ->
                refused(ErrorCode.PRECONDITION_FAILED, RaftProblem.GROUP_CHANGE_INVALID.problem(reason));
            case Answer.Accepted accepted ->
                throw new IllegalStateException("the core answered an admin operation as if it were a proposal");
        };
    }

    private Promise<T> refused(ErrorCode code, Problem reason) {
        return Promise.of(Outcome.of(new RpcError(code, reason)));
    }

    boolean isPending() {
        return promise != null;
    }

    /** Returns the promise of the operation in progress if that has the given target. */
    Optional<Promise<T>> promiseOf(T wanted) {
        return wanted.equals(target) ? Optional.ofNullable(promise) : Optional.empty();
    }

    /** Completes the operation if {@code result} is its target, and returns whether it was. */
    boolean reached(T result) {
        boolean isTarget = result.equals(target);
        if (isTarget) {
            complete(new Outcome.Ok<>(result));
        }
        return isTarget;
    }

    void abort(String reason) {
        complete(Outcome.of(new RpcError(ErrorCode.ABORT, RaftProblem.GROUP_CHANGE_ABORTED.problem(reason))));
    }

    /** Ends the operation with an unknown outcome, because this replica may never hear how it ends. */
    void abandon(String reason) {
        complete(new Outcome.Unknown<>(new RpcError(ErrorCode.TIMEOUT, reason)));
    }

    private void complete(Outcome<T> outcome) {
        var pending = promise;
        if (pending != null) {
            target = null;
            promise = null;
            pending.complete(outcome);
        }
    }
}
