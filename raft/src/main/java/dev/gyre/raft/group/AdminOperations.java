package dev.gyre.raft.group;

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

/** The membership change and the leadership transfer in progress at this node, at most one of each. */
final class AdminOperations {
    private static final Logger log = LoggerFactory.getLogger(AdminOperations.class);

    private final String self;
    private final String group;
    private final Slot<Membership> change = new Slot<>();
    private final Slot<String> transfer = new Slot<>();

    /** Why the change was aborted. That is reported only once it has been rolled back, as another leader may resume it. */
    private Optional<String> abortion = Optional.empty();

    /** The operation of one kind that is in progress. Both fields are null if there is none. */
    private static final class Slot<T> {
        private @Nullable T target;
        private @Nullable Promise<T> promise;

        Promise<T> track(T wanted, Optional<Answer> answer) {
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
                case Answer.Accepted accepted ->
                    throw new IllegalStateException("the core answered an admin operation as if it were a proposal");
            };
        }

        void complete(Outcome<T> outcome) {
            var pending = promise;
            if (pending != null) {
                target = null;
                promise = null;
                pending.complete(outcome);
            }
        }
    }

    AdminOperations(String self, String group) {
        this.self = self;
        this.group = group;
    }

    boolean hasPending() {
        return change.promise != null || transfer.promise != null;
    }

    /** Returns the promise for a membership change, given the core's answer. There is no answer before the start. */
    Promise<Membership> trackChange(Membership target, Optional<Answer> answer) {
        return change.track(target, answer);
    }

    /** Returns the promise of the change in progress if that has the given target, so that a retry joins it. */
    Optional<Promise<Membership>> changeTo(Membership target) {
        return target.equals(change.target) ? Optional.ofNullable(change.promise) : Optional.empty();
    }

    /** Reports an aborted change if its rollback is complete. Call this after the notices of each step. */
    void noticesEnded(boolean isChangingMembers) {
        var reason = abortion;
        if (reason.isPresent() && !isChangingMembers) {
            abortion = Optional.empty();
            change.complete(failed(ErrorCode.ABORT, reason.get()));
        }
    }

    /** Returns the promise for a leadership transfer, given the core's answer. There is no answer before the start. */
    Promise<String> trackTransfer(String target, Optional<Answer> answer) {
        return transfer.track(target, answer);
    }

    /** Completes the operations that a notice of the core decides. */
    void noticed(Notice notice) {
        switch (notice) {
            case Notice.MembershipSettled(var index, var members)
            when members.equals(change.target) -> change.complete(new Outcome.Ok<>(members));
            case Notice.MembershipChangeAborted(var target, var reason) -> {
                log.warn("{} {}: this node has stopped the membership change to {}: {}", self, group, target, reason);
                abortion = Optional.of(reason);
            }
            case Notice.TransferAborted(var target, var reason) -> {
                log.warn("{} {}: the leadership transfer to {} was aborted: {}", self, group, target, reason);
                transfer.complete(failed(ErrorCode.ABORT, reason));
            }
            case Notice.LeadershipChanged(var role, var term, var leader)
            when role != RoleName.LEADER -> lostLeadership(leader);
            case Notice.LeadershipChanged reelected ->
                transfer.complete(failed(ErrorCode.ABORT, self + " was elected leader again"));
            default -> {}
        }
    }

    /** Ends the operations in progress with an unknown outcome, because this replica will not hear how they end. */
    void abandon(String reason) {
        var error = new RpcError(ErrorCode.TIMEOUT, reason);
        change.complete(new Outcome.Unknown<>(error));
        transfer.complete(new Outcome.Unknown<>(error));
    }

    /** The next leader completes the change or rolls it back, but this node may never hear of it. */
    private void lostLeadership(Optional<String> leader) {
        abortion = Optional.empty();
        change.complete(new Outcome.Unknown<>(new RpcError(
                ErrorCode.TIMEOUT,
                self + " lost leadership during the change; check the membership to see whether it completed")));
        leader.ifPresent(name -> transfer.complete(
                name.equals(transfer.target)
                        ? new Outcome.Ok<>(name)
                        : failed(ErrorCode.ABORT, name + " became the leader instead")));
    }

    private static <T> Outcome<T> failed(ErrorCode code, String reason) {
        return Outcome.of(new RpcError(code, reason));
    }
}
