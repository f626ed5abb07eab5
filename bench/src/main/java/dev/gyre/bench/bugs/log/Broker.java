package dev.gyre.bench.bugs.log;

import dev.gyre.bench.bugs.support.Journal;
import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The logs and committed offsets that one node stores. A reply waits until everything that it reveals is durable. */
final class Broker {
    /** The most messages of one key in a reply, about 2 KB. Clients poll again for the rest. */
    private static final int FETCH_MAX = 200;

    private final Map<String, List<Msg.Entry>> logs = new HashMap<>();
    private final Map<Long, Long> offsetsById = new HashMap<>();
    private final SortedMap<String, Long> committed = new TreeMap<>();
    private final PlantedBug<LogBug> bug;
    private final Journal<Msg.Produce> messageJournal;
    private final Journal<Msg.StoreOffsets> offsetJournal;

    Broker(Storage storage, PlantedBug<LogBug> bug) {
        this.bug = bug;
        var flaw = bug.is(LogBug.TORN_TAIL_KEPT) ? Journal.Flaw.TORN_TAIL_KEPT : Journal.Flaw.NONE;
        messageJournal = new Journal<>(storage, "messages", Msg.Produce.class, flaw, this::append);
        offsetJournal = new Journal<>(storage, "offsets", Msg.StoreOffsets.class, Journal.Flaw.NONE, this::commit);
        if (bug.is(LogBug.DEDUPLICATION_NOT_RECOVERED)) {
            offsetsById.clear();
        }
    }

    Promise<Msg> serve(Msg.ToBroker request) {
        return switch (request) {
            case Msg.Produce produce -> produce(produce);
            case Msg.Fetch(var offsets) -> fetch(offsets);
            case Msg.StoreOffsets store -> storeOffsets(store);
            case Msg.LoadOffsets(var keys) -> loadOffsets(keys);
        };
    }

    private Promise<Msg> produce(Msg.Produce produce) {
        Long offset = offsetsById.get(produce.id());
        if (offset == null) {
            offset = append(produce);
            messageJournal.append(produce);
        } else if (bug.is(LogExtraBug.PENDING_DUPLICATE_ACKNOWLEDGED)) {
            return Promise.of(new Outcome.Ok<>(new Msg.SendOk(offset)));
        }
        return whenDurable(messageJournal, new Msg.SendOk(offset));
    }

    private long append(Msg.Produce produce) {
        var log = logs.computeIfAbsent(produce.key(), key -> new ArrayList<>());
        long offset = log.size();
        log.add(new Msg.Entry(offset, produce.msg()));
        offsetsById.put(produce.id(), offset);
        return offset;
    }

    private Promise<Msg> fetch(SortedMap<String, Long> offsets) {
        var messages = new TreeMap<String, List<Msg.Entry>>();
        offsets.forEach((key, offset) -> {
            var log = logs.getOrDefault(key, List.of());
            int from = Math.clamp(offset, 0, log.size());
            messages.put(key, List.copyOf(log.subList(from, Math.min(log.size(), from + FETCH_MAX))));
        });
        Msg reply = new Msg.PollOk(messages);
        return bug.is(LogBug.POLL_BEFORE_SYNC)
                ? Promise.of(new Outcome.Ok<>(reply))
                : whenDurable(messageJournal, reply);
    }

    private Promise<Msg> storeOffsets(Msg.StoreOffsets store) {
        commit(store);
        if (!bug.is(LogBug.OFFSETS_NOT_PERSISTED)) {
            offsetJournal.append(store);
        }
        return whenDurable(offsetJournal, new Msg.CommitOffsetsOk());
    }

    private void commit(Msg.StoreOffsets store) {
        store.offsets().forEach((key, offset) -> committed.merge(key, offset, Math::max));
    }

    private Promise<Msg> loadOffsets(List<String> keys) {
        var offsets = new TreeMap<>(committed);
        offsets.keySet().retainAll(keys);
        return whenDurable(offsetJournal, new Msg.ListCommittedOffsetsOk(offsets));
    }

    private static Promise<Msg> whenDurable(Journal<?> journal, Msg reply) {
        var promise = new Promise<Msg>();
        journal.whenDurable(() -> promise.complete(new Outcome.Ok<>(reply)));
        return promise;
    }
}
