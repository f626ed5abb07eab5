package dev.gyre.workloads.engine;

import dev.gyre.core.nemesis.Faults;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How often each kind of fault was injected in a run.
 *
 * @param byKind the counts of the kinds that were planned or occurred
 * @param requested the kinds that were asked for by name
 */
public record FaultCounts(SortedMap<String, Long> byKind, List<String> requested) {
    /** The counts of a run without faults. */
    public static final FaultCounts NONE = new FaultCounts(Collections.emptySortedMap(), List.of());

    /** Counts the faults of a history. Skipped steps do not count, and fault points count only when they fire. */
    static FaultCounts of(RunPlan.FaultPlan plan, List<HistoryEvent> events, long firedPoints) {
        var counts = new TreeMap<String, Long>();
        plan.names().forEach(kind -> counts.put(kind, 0L));
        for (var event : events) {
            if (event.isNemesis()) {
                counts.merge(event.fault(), event.injectsFault() ? 1L : 0L, Long::sum);
            }
        }
        counts.replace(Faults.FAULT_POINTS, firedPoints);
        return new FaultCounts(counts, plan.requested());
    }

    /** Returns the requested kinds that were never injected. */
    public List<String> missing() {
        return requested.stream()
                .filter(kind -> byKind.getOrDefault(kind, 0L) == 0)
                .toList();
    }
}
