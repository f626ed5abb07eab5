package dev.gyre.core.checker;

import static dev.gyre.core.checker.CounterChecker.value;

import dev.gyre.core.checker.internal.ReportPhrases;
import dev.gyre.core.history.Operation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * A checker for counters in which every add counts exactly once. Every read, final or not, must return the sum of all
 * adds that were acknowledged before the read began, plus any subset of the adds that were concurrent with it or have
 * an unknown outcome. Failed adds must not count. An operation that is invoked at exactly the time at which another
 * completes is concurrent with it.
 *
 * <pre>{@code
 * List<Operation<CounterInput, CounterOutput>> history = List.of(
 *         new Operation<>(0, 0, new CounterInput.Add(4), 0, new Outcome.Ok<>(new CounterOutput.Added()), 1),
 *         new Operation<>(1, 0, new CounterInput.Read(true), 2, new Outcome.Ok<>(new CounterOutput.Value(8)), 3));
 *
 * CheckResult result = ExactlyOnceChecker.check(history); // INVALID: doubled-add
 * }</pre>
 *
 * <p>A wrong read is reported as the anomaly that explains it with the fewest adds: {@code lost-add} (a final read
 * misses adds), {@code stale-total} (another read does), {@code doubled-add}, {@code failed-add}, or
 * {@code invented-value} if none of these fits.
 *
 * <p>Each read is checked independently. The checker does not notice if an add with an unknown outcome appears in one
 * read and is missing from a later one.
 *
 * <p>The check is always exact for up to 16 adds that a read may or may not include. If the possible sums form more
 * than 65,536 separate ranges, they are merged into one. A read outside that range is still a violation, but a read
 * inside it gives {@link Validity#UNKNOWN}.
 */
public final class ExactlyOnceChecker {
    /** The maximum number of wrong reads listed in the details. */
    private static final int ERRORS_MAX = 32;

    private final List<Operation<CounterInput, CounterOutput>> adds = new ArrayList<>();
    private final List<Operation<CounterInput, CounterOutput>> reads = new ArrayList<>();
    private final List<WrongRead> wrong = new ArrayList<>();
    private boolean isBlurred;

    private ExactlyOnceChecker() {}

    /** A read that returned an impossible sum, with the nearest acceptable value. */
    private record WrongRead(
            Operation<CounterInput, CounterOutput> read, long nearest, CounterErrorExplanation explanation) {}

    /**
     * Checks the history of one counter. Use {@link PerKey} for several. The verdict is {@link Validity#UNKNOWN} if
     * there are adds but no final read succeeded (and no other read is wrong), or if a sum overflows a {@code long}.
     *
     * @param history the operations, in order of invocation
     * @return the result. Unless a sum overflowed, its details are {@code errors} (the first 32 wrong reads, each with
     *     its anomaly), {@code error-count}, {@code read-count} and {@code final-read-count}.
     * @throws IllegalArgumentException if the result of a successful read is not a {@link CounterOutput.Value}
     */
    public static CheckResult check(List<Operation<CounterInput, CounterOutput>> history) {
        var checker = new ExactlyOnceChecker();
        for (var operation : history) {
            if (operation.input() instanceof CounterInput.Add) {
                checker.adds.add(operation);
            } else if (operation.isOk()) {
                checker.reads.add(operation);
            }
        }
        try {
            checker.reads.forEach(checker::judge);
            return checker.verdict();
        } catch (ArithmeticException overflow) {
            return CounterChecker.overflowed();
        }
    }

    private void judge(Operation<CounterInput, CounterOutput> read) {
        var required = new ArrayList<Operation<CounterInput, CounterOutput>>();
        var optional = new ArrayList<Operation<CounterInput, CounterOutput>>();
        var failed = new ArrayList<Operation<CounterInput, CounterOutput>>();
        long sum = 0;
        for (var add : adds) {
            if (add.invokedNanos() > read.completedNanos()) {
                continue;
            }
            if (add.isOk() && add.completedNanos() < read.invokedNanos()) {
                required.add(add);
                sum = Math.addExact(sum, CounterErrorExplanation.delta(add));
            } else if (add.isOk() || add.isUnknown()) {
                optional.add(add);
            } else {
                failed.add(add);
            }
        }
        var acceptable = new PossibleSums(sum);
        optional.forEach(add -> acceptable.maybe(CounterErrorExplanation.delta(add)));
        isBlurred |= acceptable.isBlurred();
        long value = value(read);
        if (!acceptable.contains(value)) {
            var explanation = CounterErrorExplanation.of(value, isFinal(read), acceptable, required, optional, failed);
            wrong.add(new WrongRead(read, acceptable.nearest(value), explanation));
        }
    }

    private CheckResult verdict() {
        var details = new LinkedHashMap<String, Object>();
        var errors = wrong.stream().limit(ERRORS_MAX).map(ExactlyOnceChecker::describe);
        details.put("errors", errors.toList());
        details.put("error-count", wrong.size());
        details.put("read-count", reads.size());
        long finals = reads.stream().filter(ExactlyOnceChecker::isFinal).count();
        details.put("final-read-count", finals);
        if (!wrong.isEmpty()) {
            // Prefer a final read: an add that it misses is lost, not merely delayed.
            var worst =
                    wrong.stream().filter(one -> isFinal(one.read)).findFirst().orElse(wrong.getFirst());
            return CheckResult.invalid(worst.explanation.anomaly(), sentence(worst), details);
        }
        if (finals == 0 && !adds.isEmpty()) {
            return CheckResult.unknown(
                    "nothing-observed", "No final read succeeded, so it is unknown whether any add was lost.", details);
        }
        if (isBlurred) {
            String sentence = "Too many adds have an unknown outcome to check the reads exactly; every read is"
                    + " between the lowest and the highest possible sum.";
            return CheckResult.unknown("budget-exceeded", sentence, details);
        }
        String sentence = "Checked " + ReportPhrases.count(reads.size(), "read", "reads") + " against "
                + ReportPhrases.count(adds.size(), "add", "adds") + ": each add counts exactly once.";
        return new CheckResult(Validity.VALID, sentence, details);
    }

    private static String sentence(WrongRead one) {
        return (isFinal(one.read) ? "A final read returned " : "A read returned ") + value(one.read) + " "
                + ReportPhrases.where(one.read) + ", and " + one.explanation.sentence();
    }

    private static SequencedMap<String, Object> describe(WrongRead one) {
        var description = CounterChecker.describe(one.read);
        description.put("nearest", one.nearest);
        description.put("anomaly", one.explanation.anomaly());
        description.put(
                "adds", one.explanation.adds().stream().map(Operation::index).toList());
        return description;
    }

    private static boolean isFinal(Operation<CounterInput, CounterOutput> read) {
        return read.input() instanceof CounterInput.Read(boolean isFinal) && isFinal;
    }
}
