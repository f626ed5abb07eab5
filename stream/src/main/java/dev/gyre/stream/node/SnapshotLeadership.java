package dev.gyre.stream.node;

import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.core.Status;
import dev.gyre.stream.control.JobProblem;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The rule that keeps the leader of a job's replicated snapshots within reach of all workers. A worker that is cut off from
 * that leader can neither store nor restore its state. Every live worker reaches the job's leader, so the leadership moves
 * there, if necessary by way of another voter.
 */
final class SnapshotLeadership {
    /** The number of consecutive polls after which the leadership moves. A lost worker is usually known sooner. */
    private static final int POLLS_TO_MOVE = 6;

    private final JobNode job;
    private List<Status.Member> before = List.of();
    private int troubledPolls;

    SnapshotLeadership(JobNode job) {
        this.job = job;
    }

    /** Returns the voter to which this node should pass the leadership of a group now, if any. Call this periodically. */
    Optional<String> successor(Status status, Set<String> live) {
        var jobLeader = job.leader();
        boolean isTroubled = status.leadership().role() == RoleName.LEADER
                && !jobLeader.equals(Optional.of(status.id()))
                && (job.latestFindings().stream().anyMatch(finding -> finding.is(JobProblem.LINK_CUT))
                        || status.members().stream().anyMatch(member -> isOutOfReach(member, status, live)));
        before = status.members();
        troubledPolls = isTroubled ? troubledPolls + 1 : 0;
        if (troubledPolls == 0 || troubledPolls % POLLS_TO_MOVE != 0) {
            return Optional.empty();
        }
        var candidates = status.membership().voters().stream()
                .filter(voter -> live.contains(voter) && !voter.equals(status.id()))
                .sorted(Comparator.comparing(voter -> !jobLeader.equals(Optional.of(voter))))
                .toList();
        int failedAttempts = troubledPolls / POLLS_TO_MOVE - 1;
        return candidates.isEmpty()
                ? Optional.empty()
                : Optional.of(candidates.get(failedAttempts % candidates.size()));
    }

    /** A member that can send but not receive counts as live, so its progress matters too. */
    private boolean isOutOfReach(Status.Member member, Status status, Set<String> live) {
        boolean isStuck = member.matchIndex() < status.commitIndex()
                && before.stream()
                        .anyMatch(earlier -> earlier.id().equals(member.id())
                                && earlier.matchIndex() == member.matchIndex()
                                && earlier.snapshotOffset() == member.snapshotOffset());
        return !member.id().equals(status.id())
                && job.state().isAlive(job.state().nodes().indexOf(member.id()))
                && (isStuck || !live.contains(member.id()));
    }
}
