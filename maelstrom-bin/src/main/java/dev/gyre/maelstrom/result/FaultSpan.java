package dev.gyre.maelstrom.result;

import dev.gyre.maelstrom.engine.HistoryEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/**
 * A fault in a history, from its start to its repair.
 *
 * @param number how many faults started before it
 * @param start the step that started it
 * @param stop the step that repaired it; empty if there was none
 */
public record FaultSpan(int number, HistoryEvent start, Optional<HistoryEvent> stop) {
    /** The faults of a history, in order of repair; those that were never repaired come last. */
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

    /** Its kind and what it struck, such as {@code kill [n0]}. */
    public String name() {
        return start.fault() + " " + start.value().asText();
    }

    /** When it was repaired; {@link Long#MAX_VALUE} if it never was. */
    public long untilNanos() {
        return stop.map(HistoryEvent::atNanos).orElse(Long.MAX_VALUE);
    }
}
