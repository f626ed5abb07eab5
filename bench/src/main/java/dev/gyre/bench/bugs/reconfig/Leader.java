package dev.gyre.bench.bugs.reconfig;

import dev.gyre.bench.bugs.reconfig.Msg.Entry;
import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.NodeContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntConsumer;

/**
 * The leader of one term. It replicates its log to all nodes, whether or not they vote. It removes voters that are
 * silent, and adds them again when they have caught up, one at a time (thesis §4.1).
 */
final class Leader {
    /** The most entries in a message, about 10 KB. */
    private static final int BATCH_MAX = 128;

    /** The duration of a lease, from the sending of a request. {@link Consensus} explains why it is safe. */
    private static final Duration LEASE = Duration.ofMillis(180);

    /** The number of ticks without a reply after which a voter is removed. */
    private static final int SILENT_TICKS = 16;

    /** The leader's knowledge of one node, which may be itself. */
    private static final class Progress {
        int sentIndex;
        int matchIndex;
        int silentTicks;
        long leaseEndNanos = Long.MIN_VALUE;
    }

    private final NodeContext<Msg, ?> node;
    private final RaftLog log;
    private final PlantedBug<ReconfigBug> bug;
    private final long term;
    private final int firstIndex;
    private final PendingReads reads;
    private final SortedMap<String, Progress> nodes = new TreeMap<>();
    private final Set<Long> proposedIds = new HashSet<>();
    private final Progress self;

    Leader(NodeContext<Msg, ?> node, RaftLog log, PlantedBug<ReconfigBug> bug) {
        this.node = node;
        this.log = log;
        this.bug = bug;
        term = log.term();
        firstIndex = log.lastIndex() + 1;
        reads = new PendingReads(bug, log::isMajority);
        for (var id : node.nodeIds()) {
            var progress = new Progress();
            progress.sentIndex = log.lastIndex();
            nodes.put(id, progress);
        }
        self = progressOf(node.nodeId());
        self.leaseEndNanos = Long.MAX_VALUE;
    }

    /** Announces the leader, and starts to commit the entries of earlier terms. */
    void start() {
        replicate(new Entry(term, null, null));
    }

    void propose(Msg.Update update) {
        if (proposedIds.add(update.id())) {
            replicate(new Entry(term, update, null));
        }
    }

    /** Returns whether no other leader can have been elected yet (thesis §6.4.1). */
    boolean holdsLease() {
        long nowNanos = node.nowNanos();
        return log.isMajority(nodes.keySet().stream()
                .filter(id -> nowNanos < progressOf(id).leaseEndNanos)
                .toList());
    }

    /** Returns an index that covers every write that has been acknowledged, provided that this node still leads. */
    int readIndex() {
        return Math.max(log.commitIndex(), firstIndex);
    }

    /** Passes on the current read index, once a majority has confirmed that this node still leads. */
    void confirmReadIndex(long requestId, IntConsumer answer) {
        int index = readIndex();
        reads.add(requestId, () -> answer.accept(index));
        sendToFollowers();
        reads.confirm(node.nodeId(), reads.latestContext());
    }

    void onTick() {
        nodes.values().forEach(progress -> progress.silentTicks++);
        self.silentTicks = 0;
        sendToFollowers();
        reads.confirm(node.nodeId(), reads.latestContext());
        boolean mayChange = log.commitIndex() >= firstIndex || bug.is(ReconfigExtraBug.CHANGE_BEFORE_FIRST_COMMIT);
        if (mayChange && !isChangePending()) {
            changeOneVoter();
        }
    }

    void onAppended(String follower, Msg.Appended reply) {
        var progress = progressOf(follower);
        onReply(follower, reply.probe());
        progress.matchIndex = Math.max(progress.matchIndex, reply.matchIndex());
        if (progress.sentIndex < log.lastIndex()) {
            send(follower);
        }
        commit();
    }

    void onRejected(String follower, Msg.Rejected reply) {
        var progress = progressOf(follower);
        onReply(follower, reply.probe());
        progress.sentIndex = Math.max(progress.matchIndex, reply.commitIndex());
        send(follower);
    }

    private void onReply(String follower, Msg.Probe probe) {
        var progress = progressOf(follower);
        progress.silentTicks = 0;
        progress.leaseEndNanos = Math.max(progress.leaseEndNanos, probe.sentNanos() + LEASE.toNanos());
        reads.confirm(follower, probe.readContext());
    }

    private boolean isChangePending() {
        int growth = log.voters().size() - log.committedVoters().size();
        return bug.is(ReconfigBug.REMOVALS_OVERLAP) ? growth > 0 : growth != 0;
    }

    private void changeOneVoter() {
        var voters = new ArrayList<>(log.voters());
        for (var id : nodes.keySet()) {
            var progress = progressOf(id);
            boolean isSilent = progress.silentTicks >= SILENT_TICKS;
            if (isSilent && voters.contains(id)) {
                voters.remove(id);
            } else if (!isSilent && !voters.contains(id) && progress.matchIndex >= log.commitIndex()) {
                voters.add(id);
            } else {
                continue;
            }
            replicate(new Entry(term, null, List.copyOf(voters)));
            return;
        }
    }

    private void replicate(Entry entry) {
        log.append(entry);
        sendToFollowers();
        int index = log.lastIndex();
        if (log.voters().equals(List.of(node.nodeId())) && bug.is(ReconfigBug.SOLE_VOTER_COMMITS_EARLY)) {
            log.commit(index);
        }
        log.whenDurable(() -> {
            self.matchIndex = index;
            if (log.term() == term) {
                commit();
            }
        });
    }

    private void sendToFollowers() {
        nodes.keySet().stream().filter(id -> !id.equals(node.nodeId())).forEach(this::send);
    }

    /** Sends the next entries without waiting for the reply. If they are lost, a later request is rejected. */
    private void send(String follower) {
        var progress = progressOf(follower);
        var probe = new Msg.Probe(node.nowNanos(), reads.latestContext());
        int previous = progress.sentIndex;
        if (previous < log.snapshot().index()) {
            progress.sentIndex = log.snapshot().index();
            node.network().send(follower, new Msg.Install(term, probe, log.snapshot()));
        } else {
            var entries = log.entriesAfter(previous, BATCH_MAX);
            progress.sentIndex += entries.size();
            var append = new Msg.Append(term, probe, previous, log.termAt(previous), entries, log.commitIndex());
            node.network().send(follower, append);
        }
    }

    /** Commits the entries that a majority has stored, once they include one of this term. */
    private void commit() {
        int[] ascending = log.voters().stream()
                .mapToInt(voter -> progressOf(voter).matchIndex)
                .sorted()
                .toArray();
        int stored = ascending[(ascending.length - 1) / 2];
        if (stored >= firstIndex) {
            log.commit(stored);
        }
    }

    private Progress progressOf(String id) {
        return Objects.requireNonNull(nodes.get(id));
    }
}
