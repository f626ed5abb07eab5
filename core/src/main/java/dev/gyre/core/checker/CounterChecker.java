package dev.gyre.core.checker;

import dev.gyre.core.Outcome;
import dev.gyre.core.checker.internal.ReportPhrases;
import dev.gyre.core.history.Operation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * A checker for eventually consistent counters, as in Maelstrom's {@code g-counter} and {@code pn-counter} workloads.
 * Every final read must return the sum of all acknowledged adds, plus any subset of the adds with an unknown outcome.
 * Failed adds must not count. Reads that are not final are ignored; {@link ExactlyOnceChecker} checks those too.
 *
 * <pre>{@code
 * List<Operation<CounterInput, CounterOutput>> history = List.of(
 *         new Operation<>(0, 0, new CounterInput.Add(5), 0, new Outcome.Ok<>(new CounterOutput.Added()), 1),
 *         new Operation<>(1, 0, new CounterInput.Read(true), 2, new Outcome.Ok<>(new CounterOutput.Value(5)), 3));
 *
 * CheckResult result = CounterChecker.check(history); // VALID
 * }</pre>
 *
 * <p>The possible sums are tracked as ranges, so the check is exact for many unknown adds if their deltas are small. If
 * more than 65,536 separate ranges would be needed, they are merged into one. A read outside that range is still a
 * violation, but a read inside it gives {@link Validity#UNKNOWN}.
 *
 * <p>The {@linkplain CheckResult#kind kind} of a violation is {@code wrong-sum}.
 */
public final class CounterChecker {
    /** The maximum number of ranges listed in the details. */
    private static final int ACCEPTABLE_MAX = 1_000;

    private final List<Operation<CounterInput, CounterOutput>> finalReads = new ArrayList<>();
    private final List<Long> unknownDeltas = new ArrayList<>();
    private long sum;

    private CounterChecker() {}

    /**
     * Checks a history of adds and reads. The verdict is {@link Validity#UNKNOWN} if no final read succeeded, or if a
     * sum overflows a {@code long}.
     *
     * @param history the operations, in order of invocation
     * @return the result. Unless a sum overflowed, its details are {@code errors} (the wrong final reads),
     *     {@code final-reads} (the values of all final reads) and {@code acceptable} (the first 1,000 ranges
     *     {@code [lowest, highest]} of possible sums, ascending).
     * @throws IllegalArgumentException if the result of a successful final read is not a {@link CounterOutput.Value}
     */
    public static CheckResult check(List<Operation<CounterInput, CounterOutput>> history) {
        var checker = new CounterChecker();
        try {
            history.forEach(checker::take);
            var acceptable = new PossibleSums(checker.sum);
            checker.unknownDeltas.forEach(acceptable::maybe);
            return checker.judge(acceptable);
        } catch (ArithmeticException overflow) {
            return overflowed();
        }
    }

    /** Returns the result for a history whose sums overflow a {@code long}. */
    static CheckResult overflowed() {
        String sentence = "The sums of the adds do not fit in 64 bits, so the history cannot be checked.";
        return CheckResult.unknown("overflow", sentence, new LinkedHashMap<>());
    }

    private void take(Operation<CounterInput, CounterOutput> operation) {
        switch (operation.input()) {
            case CounterInput.Add(long delta) -> {
                if (operation.isOk()) {
                    sum = Math.addExact(sum, delta);
                } else if (operation.isUnknown()) {
                    unknownDeltas.add(delta);
                }
            }
            case CounterInput.Read(boolean isFinal) -> {
                if (isFinal && operation.isOk()) {
                    finalReads.add(operation);
                }
            }
        }
    }

    private CheckResult judge(PossibleSums acceptable) {
        var errors = finalReads.stream()
                .filter(read -> !acceptable.contains(value(read)))
                .toList();
        var details = new LinkedHashMap<String, Object>();
        details.put("errors", errors.stream().map(CounterChecker::describe).toList());
        details.put(
                "final-reads", finalReads.stream().map(CounterChecker::value).toList());
        var ranges = acceptable.toList();
        details.put("acceptable", ranges.subList(0, Math.min(ranges.size(), ACCEPTABLE_MAX)));
        if (!errors.isEmpty()) {
            return CheckResult.invalid("wrong-sum", wrong(errors.getFirst(), acceptable), details);
        }
        if (finalReads.isEmpty()) {
            return CheckResult.unknown(
                    "nothing-observed", "No final read succeeded, so the history cannot be checked.", details);
        }
        if (acceptable.isBlurred()) {
            String sentence = "The " + unknownDeltas.size()
                    + " adds of unknown outcome have too many possible sums to check the final reads exactly;"
                    + " every final read is between the lowest and the highest possible sum.";
            return CheckResult.unknown("budget-exceeded", sentence, details);
        }
        String sentence = ReportPhrases.count(finalReads.size(), "final read agrees", "final reads agree") + " with "
                + sums() + ".";
        return new CheckResult(Validity.VALID, sentence, details);
    }

    private String wrong(Operation<CounterInput, CounterOutput> read, PossibleSums acceptable) {
        long value = value(read);
        return "A final read returned " + value + " " + ReportPhrases.where(read) + ", which does not agree with "
                + sums()
                + (unknownDeltas.isEmpty() ? "" : ": the nearest acceptable value is " + acceptable.nearest(value))
                + ".";
    }

    private String sums() {
        String acknowledged = "the sum of the acknowledged adds, " + sum;
        return switch (unknownDeltas.size()) {
            case 0 -> acknowledged;
            case 1 -> acknowledged + ", and perhaps the one add of unknown outcome";
            default -> acknowledged + ", and perhaps some of the " + unknownDeltas.size() + " adds of unknown outcome";
        };
    }

    /** Returns the entry for a wrong read in the details. */
    static SequencedMap<String, Object> describe(Operation<CounterInput, CounterOutput> read) {
        var description = new LinkedHashMap<String, Object>();
        description.put("process", read.process());
        description.put("operation", read.index());
        description.put("value", value(read));
        return description;
    }

    /** Returns the value that a successful read returned. */
    static long value(Operation<CounterInput, CounterOutput> read) {
        if (read.outcome() instanceof Outcome.Ok<CounterOutput>(CounterOutput.Value(long value))) {
            return value;
        }
        throw new IllegalArgumentException("a successful read must return a CounterOutput.Value, but the outcome was "
                + read.outcome() + ": see operation " + read.index() + " of process " + read.process());
    }
}
