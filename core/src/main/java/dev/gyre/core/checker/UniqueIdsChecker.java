package dev.gyre.core.checker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.core.Outcome;
import dev.gyre.core.checker.internal.ReportPhrases;
import dev.gyre.core.history.Operation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * A checker for Maelstrom's {@code unique-ids} workload: no id may be returned twice. An id is any JSON value. Ids are
 * compared as Jackson trees, so the order of an object's fields does not matter, and {@code 1}, {@code 1.0} and
 * {@code "1"} are different ids.
 *
 * <pre>{@code
 * List<Operation<String, JsonNode>> history = List.of(
 *         new Operation<>(0, 0, "generate", 0, new Outcome.Ok<>(TextNode.valueOf("a")), 10),
 *         new Operation<>(1, 1, "generate", 5, new Outcome.Ok<>(TextNode.valueOf("a")), 15));
 *
 * CheckResult result = UniqueIdsChecker.check(history); // INVALID
 * }</pre>
 *
 * <p>The {@linkplain CheckResult#kind kind} of a violation is {@code duplicate-id}.
 */
public final class UniqueIdsChecker {
    /** The maximum number of duplicated ids listed in the details. All of them are counted. */
    private static final int DUPLICATED_MAX = 48;

    /** Numbers first, by value; then everything else by its JSON text. */
    private static final Comparator<JsonNode> ORDER = Comparator.comparing((JsonNode id) -> !id.isNumber())
            .thenComparing((a, b) -> a.isNumber()
                    ? a.decimalValue().compareTo(b.decimalValue())
                    : a.toString().compareTo(b.toString()));

    private UniqueIdsChecker() {}

    /**
     * Checks a history of requests for ids. The verdict is {@link Validity#UNKNOWN} if no request succeeded.
     *
     * @param <I> the type of the requests, which are not examined
     * @param history the operations, in order of invocation; the result of a successful one is its id
     * @return the result, whose details are {@code attempted-count}, {@code acknowledged-count},
     *     {@code duplicated-count}, {@code duplicated} (the JSON text of up to 48 ids, each with the number of times it
     *     was returned) and {@code range} (the JSON text of the lowest and the highest id, with numbers ordered first)
     */
    public static <I> CheckResult check(List<Operation<I, JsonNode>> history) {
        // A linked map keeps the order of the details the same in every run.
        var operationsById = new LinkedHashMap<JsonNode, List<Operation<I, JsonNode>>>();
        int acknowledged = 0;
        for (var operation : history) {
            if (operation.outcome() instanceof Outcome.Ok<JsonNode>(JsonNode id)) {
                acknowledged++;
                operationsById.computeIfAbsent(id, absent -> new ArrayList<>(1)).add(operation);
            }
        }
        var repeated =
                operationsById.values().stream().filter(same -> same.size() > 1).toList();
        var details = new LinkedHashMap<String, Object>();
        details.put("attempted-count", history.size());
        details.put("acknowledged-count", acknowledged);
        details.put("duplicated-count", repeated.size());
        details.put("duplicated", timesGiven(repeated));
        details.put("range", range(operationsById));
        if (!repeated.isEmpty()) {
            return CheckResult.invalid("duplicate-id", sentence(repeated), details);
        }
        if (acknowledged == 0) {
            return CheckResult.unknown(
                    "nothing-observed", "No id was returned, so the history cannot be checked.", details);
        }
        String sentence = ReportPhrases.count(acknowledged, "id", "ids") + " checked: all are unique.";
        return new CheckResult(Validity.VALID, sentence, details);
    }

    private static <I> SequencedMap<String, Object> timesGiven(List<List<Operation<I, JsonNode>>> repeated) {
        var times = new LinkedHashMap<String, Object>();
        repeated.stream()
                .limit(DUPLICATED_MAX)
                .forEach(same -> times.put(id(same.getFirst()).toString(), same.size()));
        return times;
    }

    private static <I> List<String> range(SequencedMap<JsonNode, List<Operation<I, JsonNode>>> operationsById) {
        if (operationsById.isEmpty()) {
            return List.of();
        }
        var ids = operationsById.sequencedKeySet();
        return List.of(
                Collections.min(ids, ORDER).toString(),
                Collections.max(ids, ORDER).toString());
    }

    /** Describes the earliest duplicate by the first two operations that returned it. */
    private static <I> String sentence(List<List<Operation<I, JsonNode>>> repeated) {
        var soonest = Collections.min(
                repeated, Comparator.comparingInt(same -> same.get(1).index()));
        return "Id " + id(soonest.getFirst()) + " was returned twice: " + ReportPhrases.where(soonest.getFirst())
                + " and " + ReportPhrases.where(soonest.get(1)) + ".";
    }

    private static <I> JsonNode id(Operation<I, JsonNode> operation) {
        return operation.outcome().orThrow();
    }
}
