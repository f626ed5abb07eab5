package dev.gyre.bench.bugs.twophase;

import dev.gyre.bench.bugs.support.Journal;
import dev.gyre.bench.bugs.support.ListOp;
import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Request;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/** The coordinator of one node's transactions. It logs only commits, and presumes that any other was aborted. */
final class Coordinator {
    /** The number of ticks after which a transaction is aborted if a vote is missing. */
    private static final int VOTING_TICKS = 10;

    /** A commit and the participants that must learn of it. A second record without any ends the transaction. */
    record Commit(Msg.TxnId id, List<String> participants) {}

    private record Voting(
            Request client,
            List<ListOp> ops,
            List<String> participants,
            SortedMap<String, Msg.Prepared> votes,
            long lastTick) {}

    private final Map<Msg.TxnId, Voting> undecided = new LinkedHashMap<>();
    private final Map<Msg.TxnId, Set<String>> unacknowledged = new LinkedHashMap<>();
    private final Network<Msg> network;
    private final BiConsumer<String, Msg> outbox;
    private final PlantedBug<TwoPhaseBug> bug;
    private final List<String> members;
    private final Journal<Commit> journal;
    private long lastNumber;
    private long ticks;

    /** Whether the removal of a torn tail is durable. Until then, a commit in that tail could reappear. */
    private boolean isRecovered;

    Coordinator(NodeContext<Msg, ?> node, PlantedBug<TwoPhaseBug> bug, BiConsumer<String, Msg> outbox) {
        this.bug = bug;
        this.outbox = outbox;
        network = node.network();
        members = node.nodeIds().stream().sorted().toList();
        journal = new Journal<>(node.storage(), "decisions", Commit.class, Journal.Flaw.NONE, this::apply);
        journal.whenDurable(() -> isRecovered = true);
        if (!bug.is(TwoPhaseBug.NUMBER_REUSED)) {
            lastNumber = node.random().nextLong(Long.MAX_VALUE / 2);
        }
    }

    void begin(Request client, List<ListOp> ops) {
        var id = new Msg.TxnId(network.nodeId(), ++lastNumber);
        var parts = new TreeMap<String, List<ListOp>>();
        for (var op : ops) {
            var owner = members.get(Math.floorMod(op.key(), members.size()));
            parts.computeIfAbsent(owner, first -> new ArrayList<>()).add(op);
        }
        undecided.put(id, new Voting(client, ops, List.copyOf(parts.keySet()), new TreeMap<>(), ticks + VOTING_TICKS));
        parts.forEach((owner, part) -> {
            if (undecided.containsKey(id)) { // The local participant refuses at once.
                outbox.accept(owner, new Msg.Prepare(id, part));
            }
        });
    }

    void onPrepared(String participant, Msg.Prepared vote) {
        var voting = undecided.get(vote.id());
        if (voting != null) {
            voting.votes().put(participant, vote);
            if (voting.votes().keySet().containsAll(voting.participants())) {
                commit(vote.id(), voting);
            }
        }
    }

    /** Aborts a transaction, unless it has been decided. */
    void abort(Msg.TxnId id) {
        var voting = undecided.remove(id);
        if (voting != null) {
            voting.participants().forEach(participant -> outbox.accept(participant, new Msg.Decision(id, false)));
            network.reply(voting.client(), ErrorCode.TXN_CONFLICT, "a participant did not vote to commit");
        }
    }

    void onCommitted(String participant, Msg.TxnId id) {
        var missing = unacknowledged.get(id);
        if (missing != null && missing.remove(participant) && missing.isEmpty()) {
            unacknowledged.remove(id);
            journal.append(new Commit(id, List.of()));
        }
    }

    void onInquiry(String participant, Msg.TxnId id) {
        if (isRecovered && !undecided.containsKey(id) && !unacknowledged.containsKey(id)) {
            outbox.accept(participant, new Msg.Decision(id, false));
        }
    }

    void onTick() {
        ticks++;
        new LinkedHashMap<>(undecided).forEach((id, voting) -> {
            if (voting.lastTick() < ticks) {
                abort(id);
            }
        });
        List.copyOf(unacknowledged.keySet()).forEach(this::announceCommit);
    }

    private void commit(Msg.TxnId id, Voting voting) {
        undecided.remove(id);
        var commit = new Commit(id, voting.participants());
        journal.append(commit);
        if (bug.is(TwoPhaseBug.ABORT_PRESUMED_DURING_SYNC)) {
            journal.whenDurable(() -> apply(commit));
        } else {
            apply(commit);
        }
        announceCommit(id);
        var lists = new TreeMap<Long, List<Long>>();
        voting.votes().values().forEach(vote -> lists.putAll(vote.lists()));
        journal.whenDurable(() -> network.reply(voting.client(), new Msg.TxnOk(ListOp.execute(voting.ops(), lists))));
    }

    private void announceCommit(Msg.TxnId id) {
        Runnable announce = () -> List.copyOf(unacknowledged.getOrDefault(id, Set.of()))
                .forEach(participant -> outbox.accept(participant, new Msg.Decision(id, true)));
        if (bug.is(TwoPhaseBug.DECISION_SENT_BEFORE_SYNC)) {
            announce.run();
        } else {
            journal.whenDurable(announce);
        }
    }

    private void apply(Commit commit) {
        lastNumber = Math.max(lastNumber, commit.id().number());
        if (commit.participants().isEmpty()) {
            unacknowledged.remove(commit.id());
        } else {
            unacknowledged.put(commit.id(), new TreeSet<>(commit.participants()));
        }
    }
}
