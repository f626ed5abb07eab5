package dev.gyre.raft.core;

import java.util.Optional;

/**
 * The role of a node that checks whether it could win an election before it increments its term (Pre-Vote, thesis
 * §9.6). This keeps a node that was partitioned from deposing a healthy leader when it returns.
 */
final class PreCandidate<E> extends Role<E> {
    private final VoteTally tally = new VoteTally();
    private final long deadlineNanos;

    /** The time at which the requests are sent again, or else the deadline. */
    private long repeatNanos;

    /** The election of this term that has timed out, if any. On slow links its votes may still arrive and win it. */
    private final Optional<Candidate<E>> election;

    PreCandidate(RoleContext<E> node, Optional<Candidate<E>> election) {
        super(node, RoleName.PRE_CANDIDATE);
        this.election = election;
        this.deadlineNanos = node.now() + node.electionTimeoutNanos();
        this.repeatNanos = deadlineNanos;
    }

    @Override
    long deadlineNanos() {
        return repeatNanos;
    }

    /** Sends the requests again at the next tick. */
    void repeatRequests() {
        repeatNanos = node.now();
    }

    @Override
    void deadlineReached() {
        if (node.now() - deadlineNanos < 0) {
            repeatNanos = deadlineNanos;
            requestPreVotes(node);
        } else if (node.mayCampaign()) {
            node.becomePreCandidate();
        } else {
            node.stepDown();
        }
    }

    void begin() {
        tally.count(node.id(), true);
        requestPreVotes(node);
    }

    /** Sends a pre-vote request to every other voter. */
    static <E> void requestPreVotes(RoleContext<E> node) {
        var last = node.replica().log().last();
        for (var member : node.replica().membership().electorate()) {
            if (!member.equals(node.id())) {
                node.sendNow(new Message.RequestPreVote<>(node.id(), member, node.term() + 1, last));
            }
        }
    }

    void preVoteReply(Message.PreVoteReply<E> reply) {
        if (reply.granted() == (reply.term() == node.term() + 1)) {
            tally.count(reply.from(), reply.granted());
        }
    }

    @Override
    Optional<Candidate<E>> openElection() {
        return election;
    }

    @Override
    void advance() {
        var membership = node.replica().membership();
        if (election.filter(Candidate::isElected).isPresent() && node.mayCampaign()) {
            node.becomeLeader();
        } else if (tally.isWon(membership) && !node.isYielding()) {
            node.becomeCandidate(false);
        } else if (tally.isLost(membership)) {
            node.stepDown();
        }
    }
}
