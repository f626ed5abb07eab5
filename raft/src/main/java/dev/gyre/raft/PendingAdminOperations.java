package dev.gyre.raft;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.raft.core.Answer;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.Notice;
import dev.gyre.raft.core.RoleName;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Operations that an operator asks a leader for, one of each kind at a time: a change of members, and a transfer of leadership. */
final class PendingAdminOperations {
    private static final Logger log = LoggerFactory.getLogger(PendingAdminOperations.class);

    private final Slot<Membership> change = new Slot<>();
    private final Slot<String> transfer = new Slot<>();

    /** The operation of one kind that is under way; both fields are null if there is none. */
    private static final class Slot<T> {
        private @Nullable T target;
        private @Nullable Promise<T> promise;

        Promise<T> begin(T wanted, Optional<Answer> answer) {
            return switch (answer.orElse(new Answer.Overloaded("the node is starting"))) {
                case Answer.Started() -> {
                    target = wanted;
                    promise = new Promise<>();
                    yield promise;
                }
                case Answer.NotLeader(var leader) ->
                    Promise.of(failed(
                            ErrorCode.TEMPORARILY_UNAVAILABLE,
                            leader.map(name -> name + " leads: ask there").orElse("no leader is known")));
                case Answer.Overloaded(var reason) -> Promise.of(failed(ErrorCode.TEMPORARILY_UNAVAILABLE, reason));
                case Answer.Refused(var reason) -> Promise.of(failed(ErrorCode.PRECONDITION_FAILED, reason));
                case Answer.Accepted accepted -> throw new IllegalStateException("a change was answered as a proposal");
            };
        }

        void end(Outcome<T> outcome) {
            var ended = promise;
            if (ended != null) {
                target = null;
                promise = null;
                ended.complete(outcome);
            }
        }
    }

    boolean isAnyOpen() {
        return change.promise != null || transfer.promise != null;
    }

    Promise<Membership> begin(Membership target, Optional<Answer> answer) {
        return change.begin(target, answer);
    }

    Promise<String> begin(String target, Optional<Answer> answer) {
        return transfer.begin(target, answer);
    }

    void noticed(Notice notice, String self, String group) {
        switch (notice) {
            case Notice.MembershipSettled(var index, var members)
            when members.equals(change.target) -> change.end(new Outcome.Ok<>(members));
            case Notice.MembershipChangeAborted(var target, var reason) -> {
                log.warn("{} {}: members do not become {}: {}", self, group, target, reason);
                change.end(failed(ErrorCode.ABORT, reason));
            }
            case Notice.TransferAborted(var target, var reason) -> {
                log.warn("{} {}: leadership was not handed to {}: {}", self, group, target, reason);
                transfer.end(failed(ErrorCode.ABORT, reason));
            }
            case Notice.LeadershipChanged(var role, var term, var leader)
            when role != RoleName.LEADER -> leaderChanged(leader, self);
            case Notice.LeadershipChanged again -> transfer.end(failed(ErrorCode.ABORT, self + " leads again"));
            default -> {}
        }
    }

    /** Whoever leads now completes a change that is joint, but this node may never hear of it. */
    private void leaderChanged(Optional<String> leader, String self) {
        change.end(new Outcome.Unknown<>(
                new RpcError(ErrorCode.TIMEOUT, self + " lost leadership during the change; look at the membership")));
        leader.ifPresent(name -> transfer.end(
                name.equals(transfer.target) ? new Outcome.Ok<>(name) : failed(ErrorCode.ABORT, name + " leads now")));
    }

    private static <T> Outcome<T> failed(ErrorCode code, String reason) {
        return Outcome.of(new RpcError(code, reason));
    }
}
