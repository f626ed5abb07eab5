package dev.gyre.core.checker;

import dev.gyre.core.checker.internal.ReportPhrases;
import dev.gyre.core.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * The simplest explanation of a wrong total: the smallest set of adds that are missing, counted twice, or counted
 * although they failed.
 *
 * @param anomaly the name of the anomaly
 * @param adds the adds involved; empty if no set of adds explains the total
 * @param sentence the explanation, as the second half of a sentence that describes the read
 */
record CounterErrorExplanation(String anomaly, List<Operation<CounterInput, CounterOutput>> adds, String sentence) {
    /** With up to this many adds, all subsets are tried (65,536). With more, each add is only tried alone. */
    private static final int SETS_MAX = 16;

    /** The maximum number of adds named in a sentence. */
    private static final int NAMED_MAX = 3;

    /**
     * Explains a value that is not an acceptable sum.
     *
     * @param isFinal whether the read was final, so that a missing add is lost rather than merely delayed
     * @param required the adds that must be counted
     * @param optional the adds that may be counted
     * @param failed the adds that must not be counted
     */
    static CounterErrorExplanation of(
            long value,
            boolean isFinal,
            PossibleSums acceptable,
            List<Operation<CounterInput, CounterOutput>> required,
            List<Operation<CounterInput, CounterOutput>> optional,
            List<Operation<CounterInput, CounterOutput>> failed) {
        var counted = new ArrayList<>(required);
        counted.addAll(optional);
        // Merged ranges contain impossible sums and would explain anything. An overflow here only affects the wording.
        LongPredicate fits = sum -> !acceptable.isBlurred() && acceptable.contains(sum);
        var missing = fewest(required, sum -> fits.test(value + sum));
        var twice = fewest(counted, sum -> fits.test(value - sum));
        var undone = fewest(failed, sum -> fits.test(value - sum));
        String leftOut = isFinal ? "lost-add" : "stale-total";
        var candidates = Stream.of(
                named(leftOut, missing, "is missing ", ", acknowledged before the read began"),
                named("doubled-add", twice, "counts ", " twice"),
                named("failed-add", undone, "counts ", ", which failed"));
        String invented = "no combination of adds has that sum: the nearest acceptable value is "
                + acceptable.nearest(value) + " (invented-value).";
        return candidates
                .filter(candidate -> !candidate.adds.isEmpty())
                .min(Comparator.comparingInt(candidate -> candidate.adds.size()))
                .orElse(new CounterErrorExplanation("invented-value", List.of(), invented));
    }

    static long delta(Operation<CounterInput, CounterOutput> add) {
        if (add.input() instanceof CounterInput.Add(long delta)) {
            return delta;
        }
        throw new IllegalArgumentException("operation " + add.index() + " is not an add");
    }

    private static CounterErrorExplanation named(
            String anomaly, List<Operation<CounterInput, CounterOutput>> adds, String does, String how) {
        var names = new ArrayList<String>();
        adds.stream()
                .limit(NAMED_MAX)
                .forEach(add -> names.add("the add of " + delta(add) + " " + ReportPhrases.where(add)));
        if (adds.size() > NAMED_MAX) {
            names.add(ReportPhrases.count(adds.size() - NAMED_MAX, "more add", "more adds"));
        }
        return new CounterErrorExplanation(
                anomaly, adds, does + String.join(" and ", names) + how + " (" + anomaly + ").");
    }

    /**
     * Returns the smallest non-empty set of adds whose sum satisfies {@code explains}, preferring earlier adds, or an
     * empty list if there is none.
     */
    private static List<Operation<CounterInput, CounterOutput>> fewest(
            List<Operation<CounterInput, CounterOutput>> adds, LongPredicate explains) {
        if (adds.size() > SETS_MAX) {
            return adds.stream()
                    .filter(add -> explains.test(delta(add)))
                    .limit(1)
                    .toList();
        }
        int best = 0;
        for (int set = 1; set < 1 << adds.size(); set++) {
            boolean isFewer = best == 0 || Integer.bitCount(set) < Integer.bitCount(best);
            if (isFewer && explains.test(sum(adds, set))) {
                best = set;
            }
        }
        return members(adds, best);
    }

    private static long sum(List<Operation<CounterInput, CounterOutput>> adds, int set) {
        return members(adds, set).stream()
                .mapToLong(CounterErrorExplanation::delta)
                .sum();
    }

    private static List<Operation<CounterInput, CounterOutput>> members(
            List<Operation<CounterInput, CounterOutput>> adds, int set) {
        var members = new ArrayList<Operation<CounterInput, CounterOutput>>();
        for (int i = 0; i < adds.size(); i++) {
            if ((set & (1 << i)) != 0) {
                members.add(adds.get(i));
            }
        }
        return members;
    }
}
