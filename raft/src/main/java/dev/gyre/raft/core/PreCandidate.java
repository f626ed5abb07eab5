package dev.gyre.raft.core;

import java.util.Optional;

/**
 * Finds out whether it could win an election before it disturbs anyone with a new term (thesis §9.6). So a node that was cut off does
 * not depose a healthy leader when it comes back.
 */
final class PreCandidate<E> extends Role<E> {
    private final VoteTally tally = new VoteTally();
    private final long deadlineNanos;

    /** Has timed out here; over far links its votes may still be on their way. */
    private final Optional<Candidate<E>> election;

    PreCandidate(RoleContext<E> node, Optional<Candidate<E>> election) {
        super(node, RoleName.PRE_CANDIDATE);
        this.election = election;
        this.deadlineNanos = node.now() + node.electionTimeoutNanos();
    }

    @Override
    long deadlineNanos() {
        return deadlineNanos;
    }

    @Override
    void deadlineReached() {
        if (node.mayCampaign()) {
            node.campaignBeforeTerm();
        } else {
            node.stepDown();
        }
    }

    void begin() {
        tally.count(node.id(), true);
        ask(node);
    }

    /** Asks all who vote whether they would vote for this node. */
    static <E> void ask(RoleContext<E> node) {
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
            node.lead();
        } else if (tally.isWon(membership) && !node.isYielding()) {
            node.campaign(false);
        } else if (tally.isLost(membership)) {
            node.stepDown();
        }
    }
}
