package dev.gyre.core.checker;

import dev.gyre.core.Outcome;
import dev.gyre.core.checker.internal.ReportPhrases;
import dev.gyre.core.history.Operation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Splits a history by key and checks each key separately, like Jepsen's {@code independent} checker. A set of
 * independent objects is linearizable if and only if each of them is (the locality property of Herlihy and Wing), and
 * many short searches are far cheaper than one long search.
 *
 * <pre>{@code
 * List<Operation<Keyed<String, Input<Integer>>, Output<Integer>>> history = List.of(
 *         new Operation<>(0, 0, new Keyed<>("x", new Write<>(1)), 0, new Outcome.Ok<>(new Done<>()), 10),
 *         new Operation<>(1, 0, new Keyed<>("y", new Read<>()), 20, new Outcome.Ok<>(new Value<>(1)), 30));
 *
 * // INVALID, with "failures" = [y]: the value 1 was written to x, not to y.
 * CheckResult result = PerKey.check(history, ofKey -> Linearizability.check(new RegisterModel<>(), ofKey));
 * }</pre>
 */
public final class PerKey {
    /** The maximum number of keys whose own details are included in the result. */
    private static final int RESULTS_MAX = 32;

    private PerKey() {}

    /**
     * Checks the history of each key on the calling thread, in the order in which the keys first appear. An empty
     * history is valid.
     *
     * @param history the operations, in order of invocation
     * @param checker checks the operations of one key, which keep their indexes in the whole history
     * @return the worst verdict, with the kind and the explanation of the first key that has it. The details are
     *     {@code key-count}, {@code failures} (the invalid keys), {@code unknown} (the undecided keys) and
     *     {@code results} (the details of up to 32 of these keys).
     */
    public static <K, I, O> CheckResult check(
            List<Operation<Keyed<K, I>, O>> history, Function<List<Operation<I, O>>, CheckResult> checker) {
        var histories = new LinkedHashMap<K, List<Operation<I, O>>>();
        for (var operation : history) {
            histories
                    .computeIfAbsent(operation.input().key(), first -> new ArrayList<>())
                    .add(restated(operation, operation.input().input(), operation.outcome()));
        }
        var worst = Validity.VALID;
        String sentence = ReportPhrases.count(histories.size(), "key", "keys") + " checked with "
                + ReportPhrases.count(history.size(), "operation", "operations") + ": each is valid.";
        Optional<String> kind = Optional.empty();
        var failures = new ArrayList<String>();
        var unknown = new ArrayList<String>();
        var results = new LinkedHashMap<String, Object>();
        for (var entry : histories.entrySet()) {
            var result = checker.apply(entry.getValue());
            if (result.validity() == Validity.VALID) {
                continue;
            }
            String key = String.valueOf(entry.getKey());
            (result.validity() == Validity.INVALID ? failures : unknown).add(key);
            if (worst.compareTo(result.validity()) < 0) {
                worst = result.validity();
                kind = result.kind();
                sentence = "Key " + key + ": " + result.sentence();
            }
            if (results.size() < RESULTS_MAX) {
                results.put(key, result.details());
            }
        }
        var details = new LinkedHashMap<String, Object>();
        details.put("key-count", histories.size());
        details.put("failures", failures);
        details.put("unknown", unknown);
        details.put("results", results);
        var combined = new CheckResult(worst, sentence, details);
        return kind.map(combined::withKind).orElse(combined);
    }

    /** Returns a copy of an operation with a different input and outcome. */
    static <I, O> Operation<I, O> restated(Operation<?, ?> operation, I input, Outcome<O> outcome) {
        return new Operation<>(
                operation.index(),
                operation.process(),
                input,
                operation.invokedNanos(),
                outcome,
                operation.completedNanos());
    }
}
