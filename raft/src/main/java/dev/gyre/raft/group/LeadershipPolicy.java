package dev.gyre.raft.group;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.core.Answer;
import dev.gyre.raft.core.Notice;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.core.Status;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;

/**
 * The decisions about who should lead, beyond Raft's own elections. None of them affects safety.
 *
 * <ul>
 *   <li>A leader that is stopping or draining hands over to the best successor. This saves the others an election
 *       timeout (thesis §3.10).
 *   <li>A replica that cannot apply entries hands over too, and lets the others campaign first.
 *   <li>A follower challenges a leader that confirms none of its reads; see {@link LeaderDoubt}.
 * </ul>
 */
final class LeadershipPolicy {
    private static final Logger log = SafeLogger.of(LeadershipPolicy.class);

    /** The replica whose core carries out the decisions. It passes the resulting notices to {@link #noticed}. */
    interface Replica {
        boolean leads();

        /** Appends the proposals that are waiting, and returns the status after that. */
        Status flush();

        /** Returns the members that are alive and not draining. */
        Set<String> willingMembers();

        /** Returns why this node must not serve requests, if it must not. */
        Optional<RpcError> refusal();

        /** Asks the core for a transfer, and returns its answer unless the group is not running. */
        Optional<Answer> transfer(String target);
    }

    private final String self;
    private final String group;
    private final LeaderDoubt doubt;
    private final long avoidanceNanos;
    private final Replica replica;
    private final AdminOperation<String> transfer = new AdminOperation<>();

    /** The latest transfer that this policy has started by itself. */
    private Optional<Promise<String>> handOver = Optional.empty();

    private long avoidsUntilNanos;
    private boolean isStalled;

    /** @param avoidanceNanos how long a replica that has stalled avoids leading */
    LeadershipPolicy(
            String self, String group, LeaderDoubt doubt, long avoidanceNanos, long nowNanos, Replica replica) {
        this.self = self;
        this.group = group;
        this.doubt = doubt;
        this.avoidanceNanos = avoidanceNanos;
        this.avoidsUntilNanos = nowNanos;
        this.replica = replica;
    }

    // ---- giving up the leadership

    /** Transfers the leadership, and returns a promise that is completed when the next leader is known. */
    Promise<String> transferTo(String target) {
        var refusal = replica.refusal();
        return refusal.isPresent()
                ? Promise.of(Outcome.of(refusal.get()))
                : transfer.track(target, replica.transfer(target));
    }

    boolean isTransferring() {
        return transfer.isPending();
    }

    /** Transfers the leadership to the most up-to-date voter that is willing, if this node leads and there is one. */
    void handOver() {
        if (replica.leads() && !isHandingOver()) {
            handOver = successor(replica.flush()).map(this::transferTo);
        }
    }

    private Optional<String> successor(Status status) {
        var willing = replica.willingMembers();
        return status.members().stream()
                .filter(member -> !member.id().equals(self)
                        && status.membership().voters().contains(member.id())
                        && willing.contains(member.id()))
                .max(Comparator.comparingLong(Status.Member::matchIndex))
                .map(Status.Member::id);
    }

    boolean isHandingOver() {
        return handOver.isPresent() && !handOver.get().isDone();
    }

    /** Records whether applying has stalled, and if so hands over, because another node may get further. */
    void sampleApplying(boolean hasStalled, long nowNanos) {
        isStalled = hasStalled;
        if (hasStalled && !avoidsLeading(nowNanos)) {
            // A hand-over holds up proposals and may fail, so it is not tried again at once.
            avoidsUntilNanos = nowNanos + avoidanceNanos;
            handOver();
        }
    }

    /** Returns whether this replica has stalled recently, and should let the others campaign first. */
    boolean avoidsLeading(long nowNanos) {
        return nowNanos - avoidsUntilNanos < 0;
    }

    /** Completes the transfer if a notice of the core decides it. */
    void noticed(Notice notice) {
        switch (notice) {
            case Notice.TransferAborted(var target, var reason) -> {
                log.warn("{} {}: the leadership transfer to {} was aborted: {}", self, group, target, reason);
                transfer.abort(reason);
            }
            case Notice.LeadershipChanged changed
            when changed.role() == RoleName.LEADER -> transfer.abort(self + " was elected leader again");
            case Notice.LeadershipChanged changed -> changed.leader().ifPresent(this::succeededBy);
            default -> {}
        }
    }

    private void succeededBy(String leader) {
        if (!transfer.reached(leader)) {
            transfer.abort(leader + " became the leader instead");
        }
    }

    /** Ends the transfer with an unknown outcome. */
    void abandon(String reason) {
        transfer.abandon(reason);
    }

    // ---- challenging the leader

    /** Records that the leader has been asked to confirm a read. */
    void askedLeader(long nowNanos) {
        doubt.asked(nowNanos);
    }

    /** Ends any doubt, because a read has been confirmed or a new term has begun. */
    void trustLeader() {
        doubt.clear();
    }

    /** Returns whether this replica supports the challenges of others. */
    boolean doubtsLeader(long nowNanos) {
        return doubt.isInDoubt(nowNanos);
    }

    /** Returns whether to challenge the leader now. A replica that has stalled would be no better, and never does. */
    boolean takeChallenge(long nowNanos) {
        return doubt.takeChallenge(nowNanos) && !isStalled;
    }
}
