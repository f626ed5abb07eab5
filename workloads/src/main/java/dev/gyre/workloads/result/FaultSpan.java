package dev.gyre.workloads.result;

import dev.gyre.workloads.engine.HistoryEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/**
 * A fault in a history, from its start until it was healed.
 *
 * @param number the number of faults that started before it
 * @param start the event that started it
 * @param stop the event that healed it, if any
 */
public record FaultSpan(int number, HistoryEvent start, Optional<HistoryEvent> stop) {
    /** Returns the faults of a history in the order in which they were healed. Unhealed faults come last. */
    public static List<FaultSpan> of(List<HistoryEvent> events) {
        var spans = new ArrayList<FaultSpan>();
        var open = new LinkedHashMap<String, FaultSpan>();
        for (var step : events.stream().filter(HistoryEvent::isNemesis).toList()) {
            if (step.startsFault()) {
                open.put(step.fault(), new FaultSpan(spans.size() + open.size(), step, Optional.empty()));
            } else if (open.containsKey(step.fault())) {
                var span = open.remove(step.fault());
                spans.add(new FaultSpan(span.number, span.start, Optional.of(step)));
            }
        }
        spans.addAll(open.values());
        return spans;
    }

    /** Returns the kind of the fault and its targets, such as {@code kill [n0]}. */
    public String name() {
        return start.fault() + " " + start.value().asText();
    }

    /** Returns the time at which the fault was healed, or {@link Long#MAX_VALUE} if it never was. */
    public long untilNanos() {
        return stop.map(HistoryEvent::atNanos).orElse(Long.MAX_VALUE);
    }
}
