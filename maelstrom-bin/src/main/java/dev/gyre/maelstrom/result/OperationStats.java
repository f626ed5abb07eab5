package dev.gyre.maelstrom.result;

import dev.gyre.core.history.Operation;
import dev.gyre.maelstrom.workload.Workload;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * Counts how operations ended, in all and by kind. Every kind must have been served at least once.
 *
 * @param byFunction in order of names
 */
record OperationStats(Tally all, SequencedMap<String, Tally> byFunction) {
    /** How many operations there were, and how many of them were served or have an unknown outcome. */
    record Tally(int count, int ok, int unknown) {
        static Tally of(List<? extends Operation<?, ?>> operations) {
            long ok = operations.stream().filter(Operation::isOk).count();
            long unknown = operations.stream().filter(Operation::isUnknown).count();
            return new Tally(operations.size(), (int) ok, (int) unknown);
        }

        SequencedMap<String, Object> toMap() {
            var map = new LinkedHashMap<String, Object>();
            map.put("count", count);
            map.put("ok-count", ok);
            map.put("fail-count", count - ok - unknown);
            map.put("info-count", unknown);
            return map;
        }

        SequencedMap<String, Object> toMap(boolean isValid) {
            var map = toMap();
            map.putFirst("valid?", isValid);
            return map;
        }
    }

    static <I, O> OperationStats of(Workload<I, O> workload, List<Operation<I, O>> history) {
        var groups = new TreeMap<String, List<Operation<I, O>>>();
        for (var operation : history) {
            groups.computeIfAbsent(workload.function(operation.input()), absent -> new ArrayList<>())
                    .add(operation);
        }
        var byFunction = new TreeMap<String, Tally>();
        groups.forEach((function, group) -> byFunction.put(function, Tally.of(group)));
        return new OperationStats(Tally.of(history), byFunction);
    }

    /** Kinds of which no operation was served, in order. */
    List<String> neverServed() {
        return byFunction.entrySet().stream()
                .filter(entry -> entry.getValue().ok == 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The fraction of operations that were served; 1 when there were none. */
    double okFraction() {
        return all.count == 0 ? 1 : (double) all.ok / all.count;
    }

    SequencedMap<String, Object> toMap() {
        var map = all.toMap(neverServed().isEmpty());
        var kinds = new LinkedHashMap<String, Object>();
        byFunction.forEach((function, tally) -> kinds.put(function, tally.toMap(tally.ok > 0)));
        map.put("by-f", kinds);
        return map;
    }
}
