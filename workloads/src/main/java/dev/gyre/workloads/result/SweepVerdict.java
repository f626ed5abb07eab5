package dev.gyre.workloads.result;

import dev.gyre.core.audit.FindingRules;
import dev.gyre.core.checker.Validity;
import dev.gyre.core.nemesis.Faults;
import dev.gyre.core.search.Sweep;
import dev.gyre.core.search.SweepTotals;
import dev.gyre.workloads.engine.RunResult;
import dev.gyre.workloads.operator.Rescaler.Ending;
import dev.gyre.workloads.simulate.Simulator;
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
 * The verdict on a sweep of a workload in which no seed was invalid, and its figures. One seed may test little,
 * because its faults leave no node able to serve. A sweep must test something: each kind of operation must succeed in
 * some seed, each {@code sometimes} assertion must hold in some seed, and most seeds must be conclusive. Not thread-safe.
 */
public final class SweepVerdict {
    private static final double NANOS_PER_SECOND = 1e9;

    private final SweepTotals totals = new SweepTotals();
    private final Map<Figure, DoubleSummaryStatistics> figures = new EnumMap<>(Figure.class);
    /** For each function, the first seed that never served it although its faults left a majority working. */
    private final Map<String, Long> unservedIn = new TreeMap<>();

    private final Set<String> requestedFaults = new TreeSet<>();
    private final FindingRules findingRules;
    private FaultFreeOutcomeCounts faultFree = FaultFreeOutcomeCounts.NONE;
    private Optional<String> firstDoubt = Optional.empty();
    private Optional<String> firstDifference = Optional.empty();
    private boolean ranInSecondJvm;
    private int inconclusive;
    private double simulatedSeconds;

    /** Creates the verdict on no seeds, given the findings that the test allows or forbids. */
    public SweepVerdict(FindingRules findingRules) {
        this.findingRules = findingRules;
    }

    /** Returns what the seeds have covered. */
    public SweepTotals totals() {
        return totals;
    }

    /** Returns a line for each finding that has not failed a seed. */
    public List<String> findingLines() {
        return totals.observations().findingLines(true);
    }

    /** Adds a seed that is not invalid. */
    public void add(Sweep.Seed<?> seed, Simulator.Simulated<?, ?> simulated, Results results) {
        var run = simulated.result();
        var one = simulated.totals();
        count(run, one);
        totals.add(seed, one, simulated.observations());
        if (run.hadMajority()) {
            neverServed(one).forEach(function -> unservedIn.putIfAbsent(function, seed.number()));
        }
        requestedFaults.addAll(run.faults().requested());
        faultFree = faultFree.plus(FaultFreeOutcomeCounts.of(run));
        simulatedSeconds += simulated.nanos() / NANOS_PER_SECOND;
        for (var figure : Figure.values()) {
            figure.in(results.map())
                    .ifPresent(value -> figures.computeIfAbsent(figure, absent -> new DoubleSummaryStatistics())
                            .accept(value));
        }
        if (results.validity() == Validity.UNKNOWN && inconclusive++ == 0) {
            firstDoubt = Optional.of(
                    "Seed " + seed.number() + ": " + results.sentences().getFirst());
        }
        firstDifference = firstDifference.or(() ->
                seed.difference().map(text -> notDeterministic(seed.number()) + "\nThe first difference: " + text));
    }

    private static <I, O> void count(RunResult<I, O> run, SweepTotals one) {
        run.history()
                .forEach(operation -> one.answered(run.workload().function(operation.input()), operation.outcome()));
        run.faults().byKind().forEach((fault, count) -> {
            one.injected(fault, fault.equals(Faults.FAULT_POINTS) ? 0 : count); // these were counted when they fired
            if (RequestOutcomeCounts.KINDS.contains(fault)) {
                one.committed(fault, RequestOutcomeCounts.ended(fault, Ending.COMMITTED, run.events()));
            }
        });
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

    /** Returns the highest value of a figure in any seed, or empty if none has measured it. */
    public Optional<Double> worst(Figure figure) {
        return Optional.ofNullable(figures.get(figure)).map(DoubleSummaryStatistics::getMax);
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
        return neverServed(totals).stream()
                .filter(unservedIn::containsKey)
                .mapToLong(unservedIn::get)
                .min();
    }

    private static List<String> neverServed(SweepTotals of) {
        return of.operations().stream().filter(type -> of.served(type) == 0).toList();
    }

    private Findings findings() {
        var findings = new Findings();
        int seeds = totals.seeds();
        for (var function : neverServed(totals)) {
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
        for (var name : totals.sometimes().unmet()) {
            findings.add(
                    Validity.INVALID,
                    List.of("The assertion sometimes(\"" + name + "\") did not hold in any of "
                            + Phrases.count(seeds, "seed") + ". Either the node never does this, or the test needs"
                            + " more --seeds, a longer --time-limit or other faults."));
        }
        totals.observations()
                .objections(findingRules)
                .forEach(reason -> findings.add(Validity.INVALID, List.of(reason)));
        firstDifference.ifPresent(difference -> findings.add(Validity.UNKNOWN, List.of(difference)));
        if (totals.operations().isEmpty()) {
            findings.add(Validity.UNKNOWN, List.of("No operation was made. Raise --rate or --time-limit."));
        }
        if (2 * inconclusive > seeds) {
            findings.add(Validity.UNKNOWN, List.of("Most seeds were inconclusive. " + firstDoubt.orElseThrow()));
        }
        var idle = totals.faults().stream()
                .filter(fault -> totals.injectionsOf(fault) == 0)
                .toList();
        findings.addNeverInjected(
                idle.stream().filter(requestedFaults::contains).toList());
        if (requestedFaults.isEmpty() && !idle.isEmpty() && idle.equals(totals.faults())) {
            findings.add(
                    Validity.UNKNOWN,
                    List.of("None of the requested faults was injected. Raise --time-limit or lower"
                            + " --nemesis-interval, and check that the faults apply to these nodes."));
        }
        var removal = RequestOutcomeCounts.REMOVE_MEMBER;
        findings.addRemovals(totals.injectionsOf(removal), totals.commitsOf(removal));
        return findings;
    }

    /** Returns a line about the size and the speed of the sweep. */
    public String speed(long wallNanos, int cores) {
        double wall = wallNanos / NANOS_PER_SECOND;
        return String.format(
                Locale.ROOT,
                "%d seeds %s%s: %.0f simulated seconds in %.1f s on %d cores, %.1f seeds per second,"
                        + " %.0f simulated seconds per second and core",
                totals.seeds() - inconclusive,
                validity() == Validity.INVALID ? "violated no guarantee" : "passed",
                inconclusive == 0 ? "" : ", " + inconclusive + " were inconclusive",
                simulatedSeconds,
                wall,
                cores,
                totals.seeds() / wall,
                simulatedSeconds / wall / cores);
    }

    /** Returns the tables of the totals, followed by the figures. */
    public List<String> lines() {
        var lines = new ArrayList<>(totals.lines());
        if (!figures.isEmpty()) {
            lines.add(String.format(Locale.ROOT, "  %-26s %9s %10s %10s", "figure", "best seed", "mean", "worst seed"));
            figures.forEach((figure, values) -> lines.add(String.format(
                    Locale.ROOT,
                    "  %-26s %9.2f %10.2f %10.2f",
                    figure.label(),
                    values.getMin(),
                    values.getAverage(),
                    values.getMax())));
            lines.add("");
        }
        if (totals.repeated() > 0 && firstDifference.isEmpty()) {
            lines.add(Phrases.count(totals.repeated(), "seed") + " ran twice, with the same messages both times"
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
}
