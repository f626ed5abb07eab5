package dev.gyre.core.checker;

import dev.gyre.core.Outcome;
import dev.gyre.core.checker.internal.FinalReads;
import dev.gyre.core.history.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A checker for eventually consistent grow-only sets, as in Maelstrom's {@code broadcast} and {@code g-set} workloads.
 * It follows Jepsen's {@code set-full} checker: an acknowledged element may take time to appear, but must not be lost.
 *
 * <pre>{@code
 * List<Operation<SetInput, SetOutput>> history = List.of(
 *         new Operation<>(0, 0, new SetInput.Add(1), 0, new Outcome.Ok<>(new SetOutput.Added()), 10),
 *         new Operation<>(1, 0, new SetInput.Add(2), 20, new Outcome.Ok<>(new SetOutput.Added()), 30),
 *         new Operation<>(2, 1, new SetInput.Read(), 40, new Outcome.Ok<>(SetOutput.Elements.of(1)), 50));
 *
 * CheckResult result = SetFullChecker.check(history); // INVALID, with "lost" = [2]
 * }</pre>
 *
 * <p>An element is <em>known</em> once its add is acknowledged or a read returns it. Each element is classified as one
 * of:
 * <ul>
 *   <li><em>stable</em>: the last read that contains it began after the last read that does not. A stable element is
 *       also <em>stale</em> if it is missing from a read that began at least a millisecond after it became known. That
 *       is allowed.
 *   <li><em>lost</em>: it is missing from a read that began after it became known, and no later read contains it. The
 *       history is invalid.
 *   <li><em>never read</em>: neither of the above. That is allowed.
 * </ul>
 *
 * <p>These rules let the last read decide, so they miss an element that never reaches some other node. If the test ends
 * with a read of every node, use {@link #checkWithFinalReads}.
 *
 * <p>Unlike in Maelstrom, a history is also invalid if a read returns an <em>unexpected</em> element: one that was
 * never added, or whose add failed or began after the read completed. An element that occurs twice in one read only
 * causes a warning, because Maelstrom accepts such reads too.
 *
 * <p>The running time is proportional to the number of reads times the number of elements, and is below a second for
 * thousands of each. Memory is proportional to the number of elements.
 *
 * <p>The {@linkplain CheckResult#kind kind} of a violation is {@code lost-element}, {@code invented-element} (never
 * added), {@code premature-element} (read before its add began), {@code failed-add} or {@code incomplete-final-read}.
 */
public final class SetFullChecker {
    private SetFullChecker() {}

    /**
     * Checks a history of adds and reads. The verdict is {@link Validity#UNKNOWN} if there is no violation but no
     * element is stable.
     *
     * <p>The details of the result are:
     * <ul>
     *   <li>{@code attempt-count} and {@code stable-count};
     *   <li>{@code lost}, {@code stale}, {@code never-read} and {@code unexpected}, which list elements, and
     *       {@code duplicated}, which maps an element to its highest number of copies in one read. Each has a count,
     *       such as {@code lost-count};
     *   <li>{@code stable-latencies} and {@code lost-latencies}, in milliseconds at the quantiles 0, 0.5, 0.95, 0.99
     *       and 1;
     *   <li>{@code worst-stale}, which describes the eight stalest elements;
     *   <li>{@code warning}, if a read contains an element twice.
     * </ul>
     *
     * @param history the operations, in order of invocation
     * @throws IllegalArgumentException if the result of a successful read is not a {@link SetOutput.Elements}
     */
    public static CheckResult check(List<Operation<SetInput, SetOutput>> history) {
        return checkWithFinalReads(history, operation -> false);
    }

    /**
     * Checks a history like {@link #check}, and also requires every successful final read to contain every element that
     * was known before the first final read began. An add with an unknown outcome may take effect at any time, so final
     * reads may disagree about an element that no earlier read returned.
     *
     * <p>If a final read is incomplete, the details also contain {@code incomplete-final-reads}, with the
     * {@code process}, the {@code operation} and the {@code missing} elements of each such read.
     *
     * @param history the operations, in order of invocation
     * @param isFinal selects the reads that were made after the faults were healed and the nodes had time to converge
     * @throws IllegalArgumentException if the result of a successful read is not a {@link SetOutput.Elements}
     * @since 0.3.0
     */
    public static CheckResult checkWithFinalReads(
            List<Operation<SetInput, SetOutput>> history, Predicate<? super Operation<SetInput, SetOutput>> isFinal) {
        var finalReads = FinalReads.of(history, isFinal);
        var incomplete = new ArrayList<IncompleteSetRead>();
        var ordered = history.stream()
                .sorted(Comparator.comparingInt(Operation::index))
                .toList();
        // A hash map, because it is consulted for every element of every read. It is sorted before any iteration.
        var byValue = new HashMap<Long, SetElementHistory>();
        for (var operation : ordered) {
            if (operation.input() instanceof SetInput.Add(long value)) {
                byValue.computeIfAbsent(value, SetElementHistory::new).added(operation);
            }
        }
        var attempted = new TreeMap<>(byValue).values().toArray(SetElementHistory[]::new);
        int reads = 0;
        for (var operation : ordered) {
            if (operation.input() instanceof SetInput.Read
                    && operation.outcome() instanceof Outcome.Ok<SetOutput>(SetOutput output)) {
                reads++;
                present(operation, output, byValue);
                for (var element : attempted) {
                    element.absentUnlessPresent(operation);
                }
                if (isFinal.test(operation)) {
                    var missing = Arrays.stream(attempted)
                            .filter(element -> element.isMissingFrom(operation))
                            .filter(element -> element.known != null && finalReads.mustReflect(element.known))
                            .toList();
                    if (!missing.isEmpty()) {
                        incomplete.add(new IncompleteSetRead(operation, missing));
                    }
                }
            }
        }
        return new SetFullReport(List.copyOf(new TreeMap<>(byValue).values()), reads, incomplete).result();
    }

    private static void present(
            Operation<SetInput, SetOutput> read, SetOutput output, Map<Long, SetElementHistory> byValue) {
        if (!(output instanceof SetOutput.Elements elements)) {
            throw new IllegalArgumentException("a successful read must return SetOutput.Elements, but returned "
                    + output + ": see operation " + read.index() + " of process " + read.process());
        }
        for (int i = 0; i < elements.size(); i++) {
            byValue.computeIfAbsent(elements.get(i), SetElementHistory::new).present(read);
        }
    }
}
