package dev.gyre.workloads.result;

import dev.gyre.core.history.Operation;
import dev.gyre.workloads.spec.WorkloadSpec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * Counts operation outcomes, in total and per function (such as {@code read}). As in Jepsen, every function must
 * succeed at least once.
 *
 * @param byFunction the counts per function, sorted by name
 */
record OperationStats(Tally all, SequencedMap<String, Tally> byFunction) {
    /** The total, successful and unknown operations of one group. */
    record Tally(int count, int ok, int unknown) {
        static Tally of(List<? extends Operation<?, ?>> operations) {
            long ok = operations.stream().filter(Operation::isOk).count();
            long unknown = operations.stream().filter(Operation::isUnknown).count();
            return new Tally(operations.size(), (int) ok, (int) unknown);
        }

        int failed() {
            return count - ok - unknown;
        }

        SequencedMap<String, Object> toMap() {
            var map = new LinkedHashMap<String, Object>();
            map.put("count", count);
            map.put("ok-count", ok);
            map.put("fail-count", failed());
            map.put("info-count", unknown);
            return map;
        }

        SequencedMap<String, Object> toMap(boolean isValid) {
            var map = toMap();
            map.putFirst("valid?", isValid);
            return map;
        }
    }

    static <I, O> OperationStats of(WorkloadSpec<I, O> workload, List<Operation<I, O>> history) {
        var groups = new TreeMap<String, List<Operation<I, O>>>();
        for (var operation : history) {
            groups.computeIfAbsent(workload.function(operation.input()), absent -> new ArrayList<>())
                    .add(operation);
        }
        var byFunction = new TreeMap<String, Tally>();
        groups.forEach((function, group) -> byFunction.put(function, Tally.of(group)));
        return new OperationStats(Tally.of(history), byFunction);
    }

    /** Returns the functions that never succeeded, sorted by name. */
    List<String> neverServed() {
        return byFunction.entrySet().stream()
                .filter(entry -> entry.getValue().ok == 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the fraction of operations that succeeded, or 1 without operations. */
    double okFraction() {
        return all.count == 0 ? 1 : (double) all.ok / all.count;
    }

    SequencedMap<String, Object> toMap() {
        var map = all.toMap(neverServed().isEmpty());
        var kinds = new LinkedHashMap<String, Object>();
        byFunction.forEach((function, tally) -> kinds.put(function, tally.toMap(tally.ok > 0)));
        map.put("by-f", kinds);
        if (!neverServed().isEmpty()) {
            map.put("never-served", neverServed());
        }
        return map;
    }
}
