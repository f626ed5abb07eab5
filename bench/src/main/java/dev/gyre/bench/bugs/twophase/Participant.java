package dev.gyre.bench.bugs.twophase;

import dev.gyre.bench.bugs.support.Journal;
import dev.gyre.bench.bugs.support.ListOp;
import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.Storage;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** The lists of one node. The operations of a prepared transaction are its locks, of which only reads are shared. */
final class Participant {
    enum State {
        PREPARED,
        COMMITTED,
        ABORTED
    }

    /** A record of the write-ahead log. Only that of a prepared transaction has operations. */
    record Change(Msg.TxnId id, State state, List<ListOp> ops) {}

    private final SortedMap<Long, List<Long>> lists = new TreeMap<>();
    private final Map<Msg.TxnId, List<ListOp>> prepared = new LinkedHashMap<>();
    private final Set<Msg.TxnId> finished = new HashSet<>();
    private final PlantedBug<TwoPhaseBug> bug;
    private final BiConsumer<String, Msg> outbox;
    private final Journal<Change> journal;
    private List<Msg.TxnId> preparedAtLastTick = List.of();

    Participant(Storage storage, PlantedBug<TwoPhaseBug> bug, BiConsumer<String, Msg> outbox) {
        this.bug = bug;
        this.outbox = outbox;
        journal = new Journal<>(storage, "shard", Change.class, Journal.Flaw.NONE, this::apply);
        if (bug.is(TwoPhaseBug.READ_LOCKS_NOT_RECOVERED)) {
            prepared.replaceAll(
                    (id, ops) -> ops.stream().filter(op -> !op.reads()).toList());
        }
    }

    void prepare(Msg.TxnId id, List<ListOp> ops) {
        if (!prepared.containsKey(id)) {
            if (finished.contains(id) || ops.stream().anyMatch(this::isLocked)) {
                outbox.accept(id.coordinator(), new Msg.Refused(id));
                return;
            }
            store(new Change(id, State.PREPARED, ops));
        }
        var before = new TreeMap<Long, List<Long>>();
        ops.forEach(op -> before.put(op.key(), lists.getOrDefault(op.key(), List.of())));
        journal.whenDurable(() -> outbox.accept(id.coordinator(), new Msg.Prepared(id, before)));
    }

    void onDecision(Msg.TxnId id, boolean commits) {
        if (prepared.containsKey(id)) {
            store(new Change(id, commits ? State.COMMITTED : State.ABORTED, List.of()));
        }
        if (commits && bug.is(TwoPhaseBug.COMMIT_ACKNOWLEDGED_EARLY)) {
            outbox.accept(id.coordinator(), new Msg.Committed(id));
        } else if (commits) {
            journal.whenDurable(() -> outbox.accept(id.coordinator(), new Msg.Committed(id)));
        }
    }

    /** Inquires about the transactions that have been in doubt for a whole tick. */
    void onTick() {
        for (var id : preparedAtLastTick) {
            if (prepared.containsKey(id)) {
                outbox.accept(id.coordinator(), new Msg.Inquire(id));
            }
        }
        preparedAtLastTick = List.copyOf(prepared.keySet());
    }

    private boolean isLocked(ListOp op) {
        return prepared.values().stream()
                .flatMap(List::stream)
                .anyMatch(lock -> lock.key() == op.key() && !(lock.reads() && op.reads()));
    }

    private void store(Change change) {
        apply(change);
        journal.append(change);
    }

    private void apply(Change change) {
        if (change.state() == State.PREPARED) {
            prepared.put(change.id(), change.ops());
            return;
        }
        var ops = Objects.requireNonNull(prepared.remove(change.id()));
        finished.add(change.id());
        if (change.state() == State.COMMITTED) {
            ListOp.execute(ops, lists);
        }
    }
}
