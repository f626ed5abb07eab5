package dev.gyre.bench.bugs.raft;

import dev.gyre.bench.bugs.raft.Msg.Command;
import dev.gyre.bench.bugs.raft.RaftNode.Tick;
import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Basic Raft (thesis chapter 3), without snapshots, membership changes or pre-votes. This class is the follower and the
 * candidate, and creates a {@link Leader} for each term that it wins.
 */
final class Consensus {
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(100);

    /** The shortest election timeout. The longest is twice as long. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(300);

    private final NodeContext<Msg, Tick> node;
    private final PlantedBug<RaftBug> bug;
    private final RaftLog log;
    private final Timer electionTimer;

    /** The votes for this node. It is empty unless the node is a candidate. */
    private final List<String> votes = new ArrayList<>();

    private @Nullable Leader leader;
    private @Nullable String leaderId;
    private long lastContactNanos;

    Consensus(NodeContext<Msg, Tick> node, PlantedBug<RaftBug> bug, Consumer<Command> stateMachine) {
        this.node = node;
        this.bug = bug;
        log = new RaftLog(node.storage(), bug, stateMachine);
        lastContactNanos = node.nowNanos();
        electionTimer = node.timers().after(randomTimeout(node), Tick.ELECTION);
        node.timers().every(HEARTBEAT_INTERVAL, Tick.HEARTBEAT);
    }

    /** Returns this node's role as the leader, if it has it. */
    Optional<Leader> leader() {
        return Optional.ofNullable(leader);
    }

    /** Returns the node that this node follows in its current term, if any. */
    Optional<String> leaderId() {
        return Optional.ofNullable(leaderId);
    }

    void onTick(Tick tick) {
        if (leader != null && tick == Tick.HEARTBEAT) {
            leader.heartbeat();
        } else if (leader == null && tick == Tick.ELECTION) {
            campaign();
        }
    }

    void onMessage(String sender, Msg.Raft message) {
        if (message instanceof Msg.RequestVote && honorsLease()) {
            return;
        }
        if (message.term() > log.term()) {
            log.enterTerm(message.term());
            becomeFollower();
        }
        boolean isCurrent = message.term() == log.term();
        switch (message) {
            case Msg.RequestVote request when isCurrent -> onRequestVote(sender, request);
            case Msg.Vote vote when isCurrent || bug.is(RaftBug.STALE_VOTE_COUNTED) -> onVote(sender);
            case Msg.Append append when isCurrent -> onAppend(sender, append);
            case Msg.Append append -> sendWhenDurable(sender, new Msg.Deposed(log.term()));
            case Msg.Appended reply when isCurrent -> leader().ifPresent(role -> role.onAppended(sender, reply));
            case Msg.Rejected reply when isCurrent -> leader().ifPresent(role -> role.onRejected(sender, reply));
            default -> {}
        }
    }

    /** Returns whether a leader may still hold a lease that this node has granted (thesis §6.4.1). */
    private boolean honorsLease() {
        return bug.is(RaftBug.WALL_CLOCK_LEASE) && node.nowNanos() - lastContactNanos < ELECTION_TIMEOUT.toNanos();
    }

    private void becomeFollower() {
        if (leader != null) {
            restartElectionTimer();
        }
        leader = null;
        leaderId = null;
        votes.clear();
    }

    private void campaign() {
        becomeFollower();
        log.voteFor(node.nodeId(), log.term() + 1);
        votes.add(node.nodeId());
        if (!bug.is(RaftBug.CANDIDATE_NEVER_RETRIES)) {
            restartElectionTimer();
        }
        var request = new Msg.RequestVote(log.term(), log.lastIndex(), log.termAt(log.lastIndex()));
        log.whenDurable(() -> node.network().broadcast(request));
    }

    private void onRequestVote(String candidate, Msg.RequestVote request) {
        if (log.mayVoteFor(candidate) && isUpToDate(request)) {
            log.voteFor(candidate, log.term());
            restartElectionTimer();
            sendWhenDurable(candidate, new Msg.Vote(log.term()));
        }
    }

    private boolean isUpToDate(Msg.RequestVote candidate) {
        long lastTerm = log.termAt(log.lastIndex());
        if (candidate.lastTerm() == lastTerm || bug.is(RaftBug.LONGEST_LOG_WINS)) {
            return candidate.lastIndex() >= log.lastIndex();
        }
        return candidate.lastTerm() > lastTerm;
    }

    private void onVote(String voter) {
        if (votes.isEmpty() || (votes.contains(voter) && !bug.is(RaftBug.DUPLICATE_VOTE_COUNTED))) {
            return;
        }
        votes.add(voter);
        if (votes.size() > node.nodeIds().size() / 2) {
            votes.clear();
            electionTimer.cancel();
            leader = new Leader(node, log, bug);
            leader.start();
        }
    }

    private void onAppend(String sender, Msg.Append append) {
        if (!sender.equals(leaderId) && bug.is(RaftExtraBug.VOTE_CLEARED_BY_LEADER)) {
            log.enterTerm(log.term());
        }
        becomeFollower();
        leaderId = sender;
        lastContactNanos = node.nowNanos();
        restartElectionTimer();
        int previous = append.previousIndex();
        if (previous > log.lastIndex()) {
            sendWhenDurable(sender, new Msg.Rejected(log.term(), append.round(), log.lastIndex() + 1));
        } else if (log.termAt(previous) != append.previousTerm()) {
            sendWhenDurable(sender, new Msg.Rejected(log.term(), append.round(), log.startOfTermAt(previous)));
        } else {
            accept(sender, append);
        }
    }

    private void accept(String sender, Msg.Append append) {
        log.merge(append.previousIndex(), append.entries());
        int matchIndex = append.previousIndex() + append.entries().size();
        int commitLimit = bug.is(RaftExtraBug.COMMIT_BEYOND_MATCH) ? log.lastIndex() : matchIndex;
        log.commit(Math.min(append.commitIndex(), commitLimit));
        var reply = new Msg.Appended(log.term(), append.round(), matchIndex);
        if (bug.is(RaftBug.ACK_BEFORE_SYNC)) {
            node.network().send(sender, reply);
        } else {
            sendWhenDurable(sender, reply);
        }
    }

    private void sendWhenDurable(String receiver, Msg message) {
        log.whenDurable(() -> node.network().send(receiver, message));
    }

    private void restartElectionTimer() {
        electionTimer.reset(randomTimeout(node));
    }

    private static Duration randomTimeout(NodeContext<?, ?> node) {
        return ELECTION_TIMEOUT.plusNanos(node.random().nextLong(ELECTION_TIMEOUT.toNanos()));
    }
}
