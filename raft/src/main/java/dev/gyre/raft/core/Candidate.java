package dev.gyre.raft.core;

import java.util.Optional;

/** Asks for votes in a new term (thesis §3.4). Its own vote counts once it is durable, like that of any other. */
final class Candidate<E> extends Role<E> {
    private final VoteTally tally = new VoteTally();
    private final boolean isTransfer;
    private long deadlineNanos;
    /** The term is durable, so that its requests have left: before that no answer can come. */
    private boolean hasAsked;

    private long askedNanos;

    /** @param isTransfer the last leader asked for it, and voters need not wait for that leader to fall silent */
    Candidate(RoleContext<E> node, boolean isTransfer) {
        super(node, RoleName.CANDIDATE);
        this.isTransfer = isTransfer;
        this.deadlineNanos = node.now() + node.electionTimeoutNanos();
    }

    @Override
    long deadlineNanos() {
        return deadlineNanos;
    }

    @Override
    void deadlineReached() {
        if (!hasAsked) {
            // A term after it would wait for the same disk.
            deadlineNanos = node.now() + node.electionTimeoutNanos();
        } else if (node.mayCampaign()) {
            node.campaignBeforeTerm();
        } else {
            node.stepDown();
        }
    }

    @Override
    Optional<Candidate<E>> openElection() {
        return Optional.of(this);
    }

    /** Since its requests left. */
    long ageNanos() {
        return node.now() - askedNanos;
    }

    boolean isElected() {
        return tally.isWon(node.replica().membership());
    }

    void begin() {
        var last = node.replica().log().last();
        for (var member : node.replica().membership().electorate()) {
            if (!member.equals(node.id())) {
                node.sendWhenDurable(new Message.RequestVote<>(node.id(), member, node.term(), last, isTransfer));
            }
        }
    }

    void voteReply(Message.VoteReply<E> reply) {
        tally.count(reply.from(), reply.granted());
    }

    @Override
    void advance() {
        var membership = node.replica().membership();
        if (node.replica().isHardStateDurable()) {
            tally.count(node.id(), true);
            if (!hasAsked) {
                hasAsked = true;
                askedNanos = node.now();
                deadlineNanos = node.now() + node.electionTimeoutNanos();
            }
        }
        if (tally.isWon(membership)) {
            node.lead();
        } else if (tally.isLost(membership)) {
            node.stepDown();
        }
    }
}
