package dev.gyre.stream.model;

import dev.gyre.stream.api.Change;
import dev.gyre.stream.seeded.SeededRun.Timed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** The rows of a table at all times. */
final class History {
    /** By time, the rows that are set or deleted. */
    private final TreeMap<Long, Map<Object, Optional<Long>>> updates = new TreeMap<>();

    /** The times of silent expiries. Nothing else happens at these, because each time to live has its own offset. */
    private final Set<Long> silentTimes = new HashSet<>();

    /** Returns the table that is a function of the rows of other tables. */
    static History derive(List<History> inputs, Function<List<Map<Object, Long>>, Map<Object, Long>> function) {
        var derived = new History();
        var times = new TreeSet<Long>();
        for (var input : inputs) {
            times.addAll(input.updates.keySet());
            derived.silentTimes.addAll(input.silentTimes);
        }
        Map<Object, Long> before = Map.of();
        for (long time : times) {
            var after =
                    function.apply(inputs.stream().map(input -> input.at(time)).toList());
            before.keySet().forEach(key -> derived.set(key, time, Optional.empty()));
            after.forEach((key, row) -> derived.set(key, time, Optional.of(row)));
            before = after;
        }
        return derived;
    }

    void set(Object key, long time, Optional<Long> row) {
        updates.computeIfAbsent(time, first -> new HashMap<>()).put(key, row);
    }

    void expire(Object key, long time, Lifetime lifetime) {
        set(key, time, Optional.empty());
        if (lifetime.isSilent()) {
            silentTimes.add(time);
        }
    }

    void inheritSilentTimes(History other) {
        silentTimes.addAll(other.silentTimes);
    }

    Map<Object, Long> at(long time) {
        var rows = new HashMap<Object, Long>();
        updates.headMap(time, true)
                .values()
                .forEach(changed -> changed.forEach((key, row) -> rows.compute(key, (same, old) -> row.orElse(null))));
        return rows;
    }

    /** Returns the changes of each key, including silent deletions. */
    Map<Object, List<Timed<Change<Long>>>> changes() {
        var rows = new HashMap<Object, Optional<Long>>();
        var changes = new HashMap<Object, List<Timed<Change<Long>>>>();
        updates.forEach((time, changed) -> changed.forEach((key, row) -> {
            Change.between(rows.getOrDefault(key, Optional.empty()), row)
                    .ifPresent(change -> changes.computeIfAbsent(key, first -> new ArrayList<>())
                            .add(new Timed<>(change, time)));
            rows.put(key, row);
        }));
        return changes;
    }

    /** Returns the changes of each key that a sink gets. */
    Map<Object, List<Timed<Change<Long>>>> visibleChanges() {
        var changes = changes();
        changes.values()
                .forEach(own ->
                        own.removeIf(change -> change.value().isDelete() && silentTimes.contains(change.time())));
        return changes;
    }
}
