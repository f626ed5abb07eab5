package dev.gyre.raft.core;

import java.util.List;
import java.util.Optional;

/**
 * What a node does in one role. Messages that reach a role are of the current term; {@link RaftCore} knows which role takes which.
 */
abstract sealed class Role<E> permits Follower, PreCandidate, Candidate, Leader {
    final RoleContext<E> node;
    private final RoleName name;

    Role(RoleContext<E> node, RoleName name) {
        this.node = node;
        this.name = name;
    }

    final RoleName name() {
        return name;
    }

    /** When {@link #deadlineReached} is next due. */
    abstract long deadlineNanos();

    abstract void deadlineReached();

    /** Does what has become possible; the last thing in each step, repeated while it changes the role. */
    void advance() {}

    /** The role ends, and the term is still the old one. */
    void leave() {}

    Optional<String> leader() {
        return Optional.empty();
    }

    /** The election of this term in which this node stands, as long as votes for it count. */
    Optional<Candidate<E>> openElection() {
        return Optional.empty();
    }

    /** What is being sent; the log behind it is still needed. */
    List<Snapshot> snapshotsInUse() {
        return List.of();
    }

    /** Behind this entry the log is kept for members that receive a snapshot, and then what has come since. */
    long neededIndex() {
        return Long.MAX_VALUE;
    }

    Answer propose(List<E> values) {
        return new Answer.NotLeader(leader());
    }

    Answer transferLeadership(String target) {
        return new Answer.NotLeader(leader());
    }

    Answer changeMembership(Membership target) {
        return new Answer.NotLeader(leader());
    }

    void read(long ticket) {
        node.output().read(new ReadOutcome.Failed(ticket, "no leader is known"));
    }

    void storageStalled() {}
}
