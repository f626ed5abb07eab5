package dev.gyre.bench.bugs.support;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.core.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The few calls of a {@link Schedule}, as its clients saw them.
 *
 * <p>The state of the model is a list for each key. A register is a list whose last element is its value.
 */
final class History {
    /** The sequential specification of a call. */
    interface Model {
        /** Applies the call to a state, and returns the fields of the correct reply. */
        Map<String, ?> execute(Map<Long, List<Long>> state);
    }

    /** A call that succeeded, or without a reply one that may take effect at any later time, or never. */
    private record Call(long startNanos, long endNanos, Model model, Optional<String> reply) {}

    private final List<Call> calls = new ArrayList<>();

    void add(long startNanos, long endNanos, Model model, Outcome<?> outcome) {
        if (outcome instanceof Outcome.Ok<?> ok) {
            calls.add(new Call(startNanos, endNanos, model, Optional.of(json(ok.value()))));
        } else if (outcome instanceof Outcome.Unknown) {
            calls.add(new Call(startNanos, Long.MAX_VALUE, model, Optional.empty()));
        }
    }

    boolean hasSuccessSince(long nanos) {
        return calls.stream()
                .anyMatch(call -> call.startNanos() >= nanos && call.reply().isPresent());
    }

    /** Returns whether some order of the calls explains all replies and respects real time. */
    boolean isLinearizable() {
        return canOrder(calls, Map.of());
    }

    private static boolean canOrder(List<Call> calls, Map<Long, List<Long>> state) {
        for (var first : calls) {
            var rest = new ArrayList<>(calls);
            rest.remove(first);
            var next = new TreeMap<>(state);
            var expected = json(first.model().execute(next));
            if (rest.stream().noneMatch(other -> other.endNanos() < first.startNanos())
                    && first.reply().orElse(expected).equals(expected)
                    && canOrder(rest, next)) {
                return true;
            }
        }
        return calls.stream().allMatch(call -> call.reply().isEmpty());
    }

    private static String json(Object value) {
        return Json.decode(Json.encode(value), JsonNode.class).toString();
    }

    @Override
    public String toString() {
        return calls.stream()
                .map(call -> call.reply().orElse("unknown"))
                .toList()
                .toString();
    }
}
