package dev.gyre.workloads.result;

import dev.gyre.core.simulation.Operators;
import dev.gyre.workloads.engine.HistoryEvent;
import dev.gyre.workloads.operator.Rescaler;
import dev.gyre.workloads.operator.Rescaler.Ending;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeSet;

/**
 * Counts the outcomes of the faults that are requests to the nodes: rescales and changes of membership. A single refusal
 * does not affect the verdict, because a node may refuse while it recovers.
 */
final class RequestOutcomeCounts {
    static final String REMOVE_MEMBER = Operators.REMOVE_MEMBER;

    /** The faults that are requests. */
    static final List<String> KINDS = List.of(Rescaler.NAME, REMOVE_MEMBER, Operators.ADD_MEMBER);

    /** The maximum number of distinct errors listed. */
    private static final int ERRORS_MAX = 10;

    private RequestOutcomeCounts() {}

    /** Returns the counts for one kind of request in a history, or an empty map if there was none. */
    static SequencedMap<String, Object> of(String kind, List<HistoryEvent> events) {
        var map = new LinkedHashMap<String, Object>();
        long asked = requested(kind, events);
        if (asked == 0) {
            return map;
        }
        map.put("count", (int) asked);
        for (var ending : Ending.values()) {
            map.put(ending.label() + "-count", (int) ended(kind, ending, events));
        }
        var errors = new TreeSet<String>();
        steps(kind, events).forEach(event -> event.error().ifPresent(errors::add));
        if (!errors.isEmpty()) {
            map.put("errors", errors.stream().limit(ERRORS_MAX).toList());
        }
        return map;
    }

    /** Returns how often a fault was started. A step that the nemesis skipped does not count. */
    static long requested(String kind, List<HistoryEvent> events) {
        return steps(kind, events).stream().filter(HistoryEvent::injectsFault).count();
    }

    /** Returns the number of requests that ended in a given way. */
    static long ended(String kind, Ending ending, List<HistoryEvent> events) {
        return steps(kind, events).stream()
                .filter(event -> !event.startsFault() && event.value().asText().equals(ending.label()))
                .count();
    }

    private static List<HistoryEvent> steps(String kind, List<HistoryEvent> events) {
        return events.stream()
                .filter(event -> event.isNemesis() && event.fault().equals(kind))
                .toList();
    }
}
