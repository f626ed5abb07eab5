package dev.gyre.bench.bugs.raft;

import dev.gyre.bench.bugs.raft.Msg.Command;
import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.NodeContext;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** The leader of one term. It replicates and commits entries, and confirms its leadership for reads (thesis §6.4). */
final class Leader {
    /** The most entries in a message, about 10 KB. */
    private static final int BATCH_MAX = 128;

    /** The most reads that wait for a majority. Beyond that the oldest is dropped, as its client has given up. */
    private static final int READS_MAX = 1_000;

    /** The duration of a lease. It is shorter than the shortest election timeout, to allow for clock drift. */
    private static final Duration LEASE = Duration.ofMillis(250);

    /** The leader's knowledge of one node, which may be itself. */
    private static final class Progress {
        int sentIndex;
        int matchIndex;
        long round;
    }

    private record PendingRead(long round, Runnable action) {}

    private final NodeContext<Msg, ?> node;
    private final RaftLog log;
    private final PlantedBug<RaftBug> bug;
    private final long term;
    private final int inheritedIndex;
    private final SortedMap<String, Progress> members = new TreeMap<>();
    private final Progress self;
    private final Queue<PendingRead> reads = new ArrayDeque<>();
    private long leaseEndNanos = Long.MIN_VALUE;

    Leader(NodeContext<Msg, ?> node, RaftLog log, PlantedBug<RaftBug> bug) {
        this.node = node;
        this.log = log;
        this.bug = bug;
        term = log.term();
        inheritedIndex = log.lastIndex();
        for (var id : node.nodeIds()) {
            var progress = new Progress();
            progress.sentIndex = inheritedIndex;
            members.put(id, progress);
        }
        self = Objects.requireNonNull(members.get(node.nodeId()));
    }

    /** Announces the leader, and starts to commit the entries of earlier terms. */
    void start() {
        if (!bug.is(RaftBug.OLD_TERM_COMMITTED)) {
            log.append(Command.NO_OP);
        }
        replicate();
    }

    void propose(Command command) {
        if (bug.is(RaftExtraBug.ENTRY_IN_LATER_TERM)) {
            log.whenDurable(() -> append(command));
        } else {
            append(command);
        }
    }

    /** Runs an action once the state machine reflects every write that was acknowledged before this call. */
    void read(Runnable action) {
        boolean trustsItself = bug.is(RaftBug.LOCAL_READ)
                || (bug.is(RaftBug.WALL_CLOCK_LEASE) && node.wallClockNanos() < leaseEndNanos);
        if (trustsItself && isUpToDate()) {
            action.run();
        } else {
            confirmLeadership(action);
        }
    }

    void heartbeat() {
        if (bug.is(RaftBug.WALL_CLOCK_LEASE)) {
            long endNanos = node.wallClockNanos() + LEASE.toNanos();
            confirmLeadership(() -> leaseEndNanos = endNanos);
        } else {
            sendToFollowers();
        }
    }

    void onAppended(String follower, Msg.Appended reply) {
        var progress = Objects.requireNonNull(members.get(follower));
        progress.round = Math.max(progress.round, reply.round());
        progress.matchIndex = Math.max(progress.matchIndex, reply.matchIndex());
        if (progress.sentIndex < log.lastIndex()) {
            send(follower, progress);
        }
        advance();
    }

    void onRejected(String follower, Msg.Rejected reply) {
        var progress = Objects.requireNonNull(members.get(follower));
        progress.round = Math.max(progress.round, reply.round());
        if (reply.nextIndex() <= progress.sentIndex) {
            progress.sentIndex = reply.nextIndex() - 1;
            send(follower, progress);
        }
        advance();
    }

    private void confirmLeadership(Runnable action) {
        if (reads.size() == READS_MAX) {
            reads.remove();
        }
        reads.add(new PendingRead(++self.round, action));
        sendToFollowers();
        advance();
    }

    private void append(Command command) {
        log.append(command);
        if (log.term() == term) {
            replicate();
        }
    }

    private void replicate() {
        sendToFollowers();
        int index = log.lastIndex();
        log.whenDurable(() -> {
            self.matchIndex = index;
            if (log.term() == term) {
                advance();
            }
        });
    }

    private void sendToFollowers() {
        members.forEach((id, progress) -> {
            if (!id.equals(node.nodeId())) {
                send(id, progress);
            }
        });
    }

    /** Sends the next entries without waiting for the reply. If they are lost, a later request is rejected. */
    private void send(String follower, Progress progress) {
        int previous = progress.sentIndex;
        var entries = log.entriesAfter(previous, BATCH_MAX);
        progress.sentIndex += entries.size();
        var append = new Msg.Append(term, self.round, previous, log.termAt(previous), entries, log.commitIndex());
        node.network().send(follower, append);
    }

    /** Commits the entries that a majority has stored, and serves the reads that a majority has confirmed. */
    private void advance() {
        int stored = (int) Math.min(reachedByMajority(progress -> progress.matchIndex), log.lastIndex());
        if (log.termAt(stored) == term || bug.is(RaftBug.OLD_TERM_COMMITTED)) {
            log.commit(stored);
        }
        if (!reads.isEmpty() && isUpToDate()) {
            long confirmed = reachedByMajority(progress -> progress.round);
            while (!reads.isEmpty() && reads.element().round() <= confirmed) {
                reads.remove().action().run();
            }
        }
    }

    private boolean isUpToDate() {
        return log.commitIndex() >= inheritedIndex || bug.is(RaftBug.READ_BEFORE_FIRST_COMMIT);
    }

    private long reachedByMajority(ToLongFunction<Progress> measure) {
        long[] ascending = members.values().stream().mapToLong(measure).sorted().toArray();
        return ascending[(ascending.length - 1) / 2];
    }
}
