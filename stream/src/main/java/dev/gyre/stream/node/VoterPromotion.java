package dev.gyre.stream.node;

import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.core.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The rule by which a group gains voters as nodes are added: learners that keep up are promoted until the voters are the
 * largest odd number within the limit. A further, even voter would not let the group survive another failure.
 */
final class VoterPromotion {
    private final int limit;

    /** The commit index at the previous call, which a learner must have reached. */
    private long dueIndex = Long.MAX_VALUE;

    VoterPromotion(int limit) {
        this.limit = limit;
    }

    /** Returns the membership to change to, if this node leads the group and there are learners to promote. */
    Optional<Membership> next(Status status, List<String> live) {
        var members = status.membership();
        boolean isLeader = status.leadership().role() == RoleName.LEADER;
        long due = dueIndex;
        dueIndex = isLeader ? status.commitIndex() : Long.MAX_VALUE;
        var ready = status.members().stream()
                .filter(member -> members.learners().contains(member.id())
                        && live.contains(member.id())
                        && member.matchIndex() >= due)
                .map(Status.Member::id)
                .toList();
        int possible = Math.min(limit, members.voters().size() + ready.size());
        int missing =
                (possible % 2 == 0 ? possible - 1 : possible) - members.voters().size();
        if (!isLeader || members.isJoint() || missing <= 0) {
            return Optional.empty();
        }
        var voters = new ArrayList<>(members.voters());
        voters.addAll(ready.subList(0, missing));
        var learners = new ArrayList<>(members.learners());
        learners.removeAll(voters);
        return Optional.of(new Membership(voters, List.of(), learners));
    }
}
