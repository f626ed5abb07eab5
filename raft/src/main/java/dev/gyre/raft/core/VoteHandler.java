package dev.gyre.raft.core;

/** Answers vote requests, pre-vote requests and messages of stale terms. The rules are the same in every role. */
final class VoteHandler<E> {
    private final RoleContext<E> node;

    VoteHandler(RoleContext<E> node) {
        this.node = node;
    }

    /** Answers a pre-vote request. It changes neither term nor vote, so a grant need not wait for storage (§9.6). */
    void preVote(Message.RequestPreVote<E> request) {
        var required = node.replica().acknowledgedEndWith(request.from(), request.last(), request.term());
        // Only a real vote request is a witness. Even one that this node must refuse may free it to campaign itself.
        boolean wouldEndLoss = node.replica().hasLostEntries()
                && required.equals(node.replica().log().last());
        boolean granted = request.term() > node.term()
                && !node.hasLiveLeader()
                && (wouldEndLoss || request.last().isAtLeastAsUpToDateAs(required));
        long term = granted ? request.term() : node.term();
        var reply = new Message.PreVoteReply<E>(node.id(), request.from(), term, granted);
        if (granted) {
            node.sendNow(reply);
            if (node.role() instanceof PreCandidate && request.from().compareTo(node.id()) < 0) {
                node.yieldToRival();
            }
        } else {
            node.sendWhenTermDurable(reply);
        }
    }

    /**
     * Grants at most one vote per term, to a candidate whose log is at least as up-to-date as this node's (§3.6.1). The
     * reply waits until the vote is durable.
     */
    void vote(Message.RequestVote<E> request) {
        node.replica().addWitness(request.from(), request.last(), request.term());
        boolean granted = node.canVoteFor(request.from())
                && request.last().isAtLeastAsUpToDateAs(node.replica().acknowledgedEnd());
        if (granted) {
            node.voteFor(request.from());
            if (node.role() instanceof Follower<E> follower) {
                follower.restartTimer();
            }
        }
        node.sendWhenDurable(new Message.VoteReply<>(node.id(), request.from(), node.term(), granted));
    }

    void refuse(Message.RequestVote<E> request) {
        node.sendWhenTermDurable(new Message.VoteReply<>(node.id(), request.from(), node.term(), false));
    }

    /**
     * Replies to a request of an earlier term with the current term, so that a stale candidate or leader steps down.
     */
    void rejectStaleTerm(Message<E> stale) {
        switch (stale) {
            case Message.RequestVote<E> request -> refuse(request);
            case Message.AppendEntries<E> append -> sendCurrentTerm(append.from());
            case Message.Heartbeat<E> heartbeat -> sendCurrentTerm(heartbeat.from());
            case Message.InstallSnapshot<E> install -> sendCurrentTerm(install.from());
            default -> {}
        }
    }

    private void sendCurrentTerm(String leader) {
        node.sendWhenTermDurable(new Message.HeartbeatAck<>(node.id(), leader, node.term(), 0));
    }
}
