package dev.gyre.workloads.result;

import dev.gyre.core.audit.FindingRules;
import dev.gyre.core.audit.Observations;
import dev.gyre.core.audit.Resource;
import dev.gyre.core.checker.Validity;
import dev.gyre.core.nemesis.Faults;
import dev.gyre.core.simulation.Sometimes;
import dev.gyre.workloads.engine.HistoryEvent;
import dev.gyre.workloads.engine.RunResult;
import dev.gyre.workloads.operator.Rescaler.Ending;
import dev.gyre.workloads.text.Phrases;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The sum of the seeds of a sweep in which none was invalid, and the verdict on the whole. One seed may test little,
 * because its faults leave no node able to serve. A sweep must test something: each kind of operation must succeed in
 * some seed, each {@code sometimes} assertion must hold in some seed, and most seeds must be conclusive. Not thread-safe.
 */
public final class SweepSummary {
    private final Map<String, OperationStats.Tally> operations = new TreeMap<>();
    private final Map<String, Injections> faults = new TreeMap<>();
    private final Map<Figure, DoubleSummaryStatistics> figures = new EnumMap<>(Figure.class);
    /** For each function, the first seed that never served it although its faults left a majority working. */
    private final Map<String, Long> unservedIn = new TreeMap<>();

    private final Set<String> requestedFaults = new TreeSet<>();
    private final Sometimes sometimes = new Sometimes();
    private final Observations observations = new Observations();
    private final FindingRules findingRules;
    private FaultFreeOutcomeCounts faultFree = FaultFreeOutcomeCounts.NONE;
    private Optional<String> firstDoubt = Optional.empty();
    private Optional<String> firstDifference = Optional.empty();
    private boolean ranInSecondJvm;
    private int seeds;
    private int repeated;
    private int inconclusive;

    /** How often a kind of fault was injected and in how many seeds, and how often it was committed if it is a request. */
    private record Injections(long count, int seeds, long committed) {
        static Injections of(String fault, long count, List<HistoryEvent> events) {
            return new Injections(
                    count, Long.signum(count), RequestOutcomeCounts.ended(fault, Ending.COMMITTED, events));
        }

        Injections plus(Injections other) {
            return new Injections(count + other.count, seeds + other.seeds, committed + other.committed);
        }

        String remark(String fault) {
            if (count == 0) {
                return "  never injected";
            }
            return RequestOutcomeCounts.KINDS.contains(fault) ? "  " + committed + " committed" : "";
        }
    }

    /** Creates the summary of no seeds. */
    public SweepSummary() {
        this(FindingRules.DEFAULT);
    }

    /** Creates the summary of no seeds, given the findings that the test allows or forbids. */
    public SweepSummary(FindingRules findingRules) {
        this.findingRules = findingRules;
    }

    /** Returns the observations of the seeds, to which the caller adds those of each. */
    public Observations observations() {
        return observations;
    }

    /** Returns a line for each finding that has not failed a seed. */
    public List<String> findingLines() {
        return observations.findingLines(true);
    }

    /** Returns the summary of one seed. */
    public static <I, O> SweepSummary of(long seed, RunResult<I, O> run, Results results, Sometimes sometimes) {
        var summary = new SweepSummary();
        var stats = OperationStats.of(run.workload(), run.history());
        summary.operations.putAll(stats.byFunction());
        if (run.hadMajority()) {
            stats.neverServed().forEach(function -> summary.unservedIn.put(function, seed));
        }
        run.faults()
                .byKind()
                .forEach((fault, count) -> summary.faults.put(fault, Injections.of(fault, count, run.events())));
        summary.requestedFaults.addAll(run.faults().requested());
        summary.faultFree = FaultFreeOutcomeCounts.of(run);
        summary.sometimes.addAll(sometimes);
        for (var figure : Figure.values()) {
            figure.in(results.map()).ifPresent(value -> summary.valuesOf(figure).accept(value));
        }
        summary.seeds = 1;
        if (results.validity() == Validity.UNKNOWN) {
            summary.inconclusive = 1;
            summary.firstDoubt =
                    Optional.of("Seed " + seed + ": " + results.sentences().getFirst());
        }
        return summary;
    }

    /**
     * Records that a seed was run twice.
     *
     * @param difference the first difference between the two runs, if there is one
     */
    public void addRepetition(long seed, Optional<String> difference) {
        repeated++;
        firstDifference = firstDifference.or(
                () -> difference.map(text -> notDeterministic(seed) + "\nThe first difference: " + text));
    }

    /** Records why the sweep may not replay in another JVM. */
    public void addSecondJvm(Optional<String> problem) {
        ranInSecondJvm = true;
        firstDifference = firstDifference.or(() -> problem);
    }

    /** Returns the sentence that reports a seed whose runs differ. */
    public static String notDeterministic(long seed) {
        return "The second run of seed " + seed + " differs, so the service is not deterministic. Look for clocks,"
                + " random numbers without a seed, static fields, and iteration in the order of identity hash codes.";
    }

    /** Adds the summary of later seeds. */
    public void add(SweepSummary later) {
        later.operations.forEach((function, tally) -> operations.merge(function, tally, OperationStats.Tally::plus));
        later.faults.forEach((fault, injections) -> faults.merge(fault, injections, Injections::plus));
        later.figures.forEach((figure, values) -> valuesOf(figure).combine(values));
        requestedFaults.addAll(later.requestedFaults);
        later.unservedIn.forEach(unservedIn::putIfAbsent);
        faultFree = faultFree.plus(later.faultFree);
        firstDoubt = firstDoubt.or(() -> later.firstDoubt);
        firstDifference = firstDifference.or(() -> later.firstDifference);
        sometimes.addAll(later.sometimes);
        seeds += later.seeds;
        repeated += later.repeated;
        inconclusive += later.inconclusive;
    }

    private DoubleSummaryStatistics valuesOf(Figure figure) {
        return figures.computeIfAbsent(figure, absent -> new DoubleSummaryStatistics());
    }

    /** Returns the highest value of a figure in any seed, or empty if none has measured it. */
    public Optional<Double> worst(Figure figure) {
        return Optional.ofNullable(figures.get(figure)).map(DoubleSummaryStatistics::getMax);
    }

    /** Returns the number of seeds whose verdict is unknown. */
    public int inconclusive() {
        return inconclusive;
    }

    /** Returns the verdict on the sweep. */
    public Validity validity() {
        return findings().validity();
    }

    /** Returns the reasons why the sweep is not valid, most serious first. */
    public List<String> sentences() {
        return findings().sentences();
    }

    /** Returns a seed that shows a kind of operation that was never served, if there is one. */
    public OptionalLong failingSeed() {
        return neverServed().stream()
                .filter(unservedIn::containsKey)
                .mapToLong(unservedIn::get)
                .min();
    }

    private List<String> neverServed() {
        return operations.entrySet().stream()
                .filter(entry -> entry.getValue().ok() == 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    private Findings findings() {
        var findings = new Findings();
        for (var function : neverServed()) {
            var sentence = "No " + function + " operation succeeded in " + Phrases.count(seeds, "seed");
            if (unservedIn.containsKey(function)) {
                findings.add(Validity.INVALID, List.of(sentence + "."));
            } else {
                findings.add(
                        Validity.UNKNOWN,
                        List.of(sentence + ", but the faults never left a majority of the nodes working. Use more"
                                + " --seeds or a longer --time-limit."));
            }
        }
        for (var name : sometimes.unmet()) {
            findings.add(
                    Validity.INVALID,
                    List.of("The assertion sometimes(\"" + name + "\") did not hold in any of "
                            + Phrases.count(seeds, "seed") + ". Either the node never does this, or the test needs"
                            + " more --seeds, a longer --time-limit or other faults."));
        }
        observations.objections(findingRules).forEach(reason -> findings.add(Validity.INVALID, List.of(reason)));
        firstDifference.ifPresent(difference -> findings.add(Validity.UNKNOWN, List.of(difference)));
        if (operations.isEmpty()) {
            findings.add(Validity.UNKNOWN, List.of("No operation was made. Raise --rate or --time-limit."));
        }
        if (2 * inconclusive > seeds) {
            findings.add(Validity.UNKNOWN, List.of("Most seeds were inconclusive. " + firstDoubt.orElseThrow()));
        }
        findings.addNeverInjected(faults.entrySet().stream()
                .filter(entry -> entry.getValue().count == 0 && requestedFaults.contains(entry.getKey()))
                .map(Map.Entry::getKey)
                .toList());
        if (requestedFaults.isEmpty()
                && !faults.isEmpty()
                && faults.values().stream().allMatch(injections -> injections.count == 0)) {
            findings.add(
                    Validity.UNKNOWN,
                    List.of("None of the requested faults was injected. Raise --time-limit or lower"
                            + " --nemesis-interval, and check that the faults apply to these nodes."));
        }
        var removals = faults.get(RequestOutcomeCounts.REMOVE_MEMBER);
        if (removals != null) {
            findings.addRemovals(removals.count, removals.committed);
        }
        return findings;
    }

    /** Returns tables of the operations, figures, faults and assertions. */
    public List<String> lines() {
        var lines = new ArrayList<String>();
        lines.add(row("operation", "made", "ok", "failed", "unknown"));
        operations.forEach(
                (function, tally) -> lines.add(row(function, tally.count(), tally.ok(), tally.failed(), tally.unknown())
                        + (tally.ok() == 0 ? "  never served" : "")));
        if (!figures.isEmpty()) {
            lines.add("");
            lines.add(String.format(Locale.ROOT, "  %-26s %9s %10s %10s", "figure", "best seed", "mean", "worst seed"));
            figures.forEach((figure, values) -> lines.add(String.format(
                    Locale.ROOT,
                    "  %-26s %9.2f %10.2f %10.2f",
                    figure.label(),
                    values.getMin(),
                    values.getAverage(),
                    values.getMax())));
        }
        if (!faults.isEmpty()) {
            lines.add("");
            lines.add(row("fault", "injected", "in seeds"));
            faults.forEach((fault, injections) ->
                    lines.add(row(fault, injections.count, injections.seeds) + remark(fault, injections)));
        }
        if (!observations.checkLines().isEmpty()) {
            lines.add("");
            observations.checkLines().forEach(line -> lines.add("  " + line));
        }
        if (!sometimes.lines().isEmpty()) {
            lines.add("");
            sometimes.lines().forEach(line -> lines.add("  sometimes " + line));
        }
        lines.add("");
        if (repeated > 0 && firstDifference.isEmpty()) {
            lines.add(Phrases.count(repeated, "seed") + " ran twice, with the same messages both times"
                    + (ranInSecondJvm ? ", and the first ran the same in a second JVM" : ""));
        }
        lines.add(String.format(
                Locale.ROOT,
                "Of the %d operations made while no fault was active, %.1f %% succeeded (%.1f %%"
                        + " including those rejected because of the stored value, such as a failed cas)",
                faultFree.count(),
                100 * faultFree.okFraction(),
                100 * faultFree.answeredFraction()));
        return lines;
    }

    private String remark(String fault, Injections injections) {
        var resource = Faults.resourceOf(fault);
        boolean isIdle = injections.count > 0 && resource != Resource.NODES && observations.effectsOf(fault) == 0;
        return isIdle ? "  without effect: " + resource.absence() : injections.remark(fault);
    }

    private static String row(String kind, Object... cells) {
        var row = new StringBuilder(String.format(Locale.ROOT, "  %-14s", kind));
        for (var cell : cells) {
            row.append(String.format(Locale.ROOT, " %10s", cell));
        }
        return row.toString();
    }
}
