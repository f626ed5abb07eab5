package dev.gyre.raft.core;

import dev.gyre.core.InvariantViolation;
import java.util.Optional;

/** Takes what a leader sends, and campaigns when none is heard of (thesis §3.4, §3.5). A learner is one that never campaigns. */
final class Follower<E> extends Role<E> {
    private final FollowerReads<E> reads;
    private String leader;
    private Optional<String> leaderIfKnown;
    private long electionNanos;
    /** Whether time was lost by this process itself, and the inbox has been given a chance since. */
    private boolean wasLate;
    /** The term or a vote is not durable yet: whoever was voted for has not heard of it. */
    private boolean isVoting;
    /** Whether the leader sent something that fits since its last heartbeat: it knows where this log ends. */
    private boolean isFed;

    /** @param leader empty while it is not known */
    Follower(RoleContext<E> node, String leader) {
        super(node, RoleName.FOLLOWER);
        this.leader = leader;
        this.leaderIfKnown = leader.isEmpty() ? Optional.empty() : Optional.of(leader);
        this.reads = new FollowerReads<>(node);
        this.electionNanos = node.isAlone() ? node.now() : node.now() + node.electionTimeoutNanos();
    }

    @Override
    Optional<String> leader() {
        return leaderIfKnown;
    }

    // ---- time

    void restartTimer() {
        electionNanos = node.now() + node.electionTimeoutNanos();
        wasLate = false;
    }

    void heardFrom(String name) {
        if (!leader.isEmpty() && !leader.equals(name)) {
            throw new InvariantViolation("two leaders in term " + node.term() + ": " + leader + " and " + name);
        }
        if (leader.isEmpty()) {
            leader = name;
            leaderIfKnown = Optional.of(name);
        }
        restartTimer();
    }

    @Override
    long deadlineNanos() {
        return reads.earlier(electionNanos);
    }

    @Override
    void deadlineReached() {
        reads.failLate();
        long late = node.now() - electionNanos;
        long heartbeat = node.settings().timing().heartbeatIntervalNanos();
        if (late < 0) {
            return;
        }
        if (late > heartbeat && !wasLate) {
            // This process stood still: what the leader sent meanwhile may be in the inbox.
            electionNanos = node.now() + heartbeat;
            wasLate = true;
        } else if (node.mayCampaign() && !isVoting) {
            node.campaignBeforeTerm();
        } else {
            if (isLearner()) {
                // It would not use the votes, but the answers tell its host whether it is still a member.
                PreCandidate.ask(node);
            }
            restartTimer();
        }
    }

    /** Not once it knows that it was removed: then nobody is to hear of it any more. */
    private boolean isLearner() {
        var replica = node.replica();
        return replica.membership().learners().contains(node.id())
                || replica.committedMembership().learners().contains(node.id());
    }

    /** The leader chose this node to follow it; no need to ask whether anyone would mind (§3.10). */
    void timeoutNow() {
        if (node.mayCampaign()) {
            node.campaign(true);
        }
    }

    // ---- the log

    void appendEntries(Message.AppendEntries<E> append) {
        var replica = node.replica();
        var log = replica.log();
        var previous = append.previous();
        // What is committed is the same in this log and the leader's: no need to compare it (§3.6.3).
        if (previous.index() > replica.commitIndex() && !log.has(previous)) {
            tellLack();
            var hint = log.lastAtMost(previous.index(), previous.term());
            node.sendWhenTermDurable(
                    new Message.AppendReject<>(node.id(), leader, node.term(), previous.index(), hint));
            return;
        }
        isFed = true;
        for (var entry : append.entries()) {
            take(entry);
        }
        replica.commitTo(Math.max(replica.commitIndex(), Math.min(append.commitIndex(), append.lastIndex())));
        node.sendWhenDurable(new Message.AppendAck<>(node.id(), leader, node.term(), append.lastIndex()));
    }

    /** Appends an entry unless it is there already. A repeated or late append must not cut off what followed it (§3.5). */
    private void take(Entry<E> entry) {
        var replica = node.replica();
        var log = replica.log();
        if (entry.index() <= replica.commitIndex()) {
            return;
        }
        if (log.knows(entry.index())) {
            if (log.termAt(entry.index()) == entry.term()) {
                return;
            }
            replica.truncateFrom(entry.index());
        }
        replica.append(entry);
    }

    void heartbeat(Message.Heartbeat<E> heartbeat) {
        if (!node.replica().isLacking()) {
            node.replica().commitTo(Math.max(node.replica().commitIndex(), heartbeat.commitIndex()));
        } else if (heartbeat.round() != 0 && !isFed) {
            tellLack();
        }
        if (heartbeat.round() != 0) {
            isFed = false;
            node.sendWhenTermDurable(new Message.HeartbeatAck<>(node.id(), leader, node.term(), heartbeat.round()));
        }
    }

    /** The leader may remember acknowledgements of entries that are gone: then it would neither send them again nor heed a refusal. */
    private void tellLack() {
        var replica = node.replica();
        if (replica.isLacking()) {
            var last = replica.log().last();
            node.sendWhenTermDurable(
                    new Message.AppendReject<>(node.id(), leader, node.term(), Message.AppendReject.LOST, last));
        }
    }

    void installSnapshot(Message.InstallSnapshot<E> install) {
        isFed = true;
        node.snapshotReceiver().received(install);
    }

    // ---- reads

    @Override
    void read(long ticket) {
        if (leader.isEmpty()) {
            super.read(ticket);
        } else {
            reads.add(ticket);
        }
    }

    void readIndexReply(Message.ReadIndexReply<E> reply) {
        reads.confirmed(reply);
    }

    @Override
    void advance() {
        boolean wasVoting = isVoting;
        isVoting = !node.replica().isHardStateDurable();
        if (wasVoting && !isVoting && leader.isEmpty()) {
            restartTimer();
        }
        reads.advance(leader);
    }

    @Override
    void leave() {
        reads.failAll("the leader changed");
    }
}
