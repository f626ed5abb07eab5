package dev.gyre.maelstrom.mutants;

import dev.gyre.core.explain.ConsoleReport;
import dev.gyre.core.explain.Reporting;
import dev.gyre.core.harness.ShrinkBudget;
import dev.gyre.core.search.FailedRun;
import dev.gyre.workloads.engine.Script;
import dev.gyre.workloads.shrink.ScriptFile;
import dev.gyre.workloads.shrink.ScriptRunner;
import dev.gyre.workloads.shrink.ScriptRunner.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Shrinks the first failing run of a mutant of each workload, and prints how much of it is left. */
public final class ShrinkBenchmark {
    private static final int SEEDS_MAX = 40;
    private static final int RUNS_MAX = 2_000;
    private static final double NANOS_PER_SECOND = 1e9;

    /** The largest share of its events that a shrunk run may keep and still count as small. */
    private static final double SHARE_MAX = 0.1;

    private static final double SECONDS_MAX = 60;

    /** The number of runs that must become small. Not all can: a bug in every fifteenth add needs fifteen adds. */
    private static final int SMALL_MIN = 10;

    private ShrinkBenchmark() {}

    /**
     * A run that was shrunk.
     *
     * @param shrunk the run
     * @param replays whether it fails by the same anomaly when it is read back from its file
     */
    record Case(Mutant mutant, Outcome before, FailedRun<Script, Outcome> shrunk, int runs, boolean replays) {
        /** Returns the fraction of the history's events that remain after shrinking. */
        double share() {
            return (double) shrunk.trial().run().events().size()
                    / before.run().events().size();
        }
    }

    /**
     * Prints the table, and exits with 1 if too many runs stay large or shrink slowly, or if one does not replay.
     *
     * @param args {@code --tell} to print a description of each shrunk run too
     */
    public static void main(String[] args) {
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off");
        boolean tells = List.of(args).contains("--tell");
        var mutants = new LinkedHashMap<String, Mutant>();
        Hunt.mutants().stream()
                .filter(mutant -> !mutant.isRare())
                .forEach(it -> mutants.putIfAbsent(it.workload(), it));
        System.out.println("| workload | mutant | events before | after | left | runs | seconds | replays |");
        System.out.println("|---|---|---|---|---|---|---|---|");
        var shares = new ArrayList<Double>();
        int small = 0;
        boolean replays = true;
        for (var mutant : mutants.values()) {
            long from = System.nanoTime();
            var one = shrink(mutant);
            double seconds = (System.nanoTime() - from) / NANOS_PER_SECOND;
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %s | %d | %d | %.1f %% | %d | %.1f | %s |%n",
                    mutant.workload(),
                    mutant.name(),
                    one.before.run().events().size(),
                    one.shrunk.trial().run().events().size(),
                    100 * one.share(),
                    one.runs,
                    seconds,
                    one.replays ? "yes" : "no");
            if (tells) {
                System.out.println("\n" + String.join("\n", steps(one.shrunk)) + "\n");
            }
            shares.add(one.share());
            small += one.share() <= SHARE_MAX && seconds < SECONDS_MAX ? 1 : 0;
            replays &= one.replays;
        }
        System.out.printf(
                Locale.ROOT,
                "%n%d of %d runs are a tenth or less, in less than a minute each; the median of what is left is %.1f %%%n",
                small,
                shares.size(),
                100 * shares.stream().sorted().toList().get(shares.size() / 2));
        System.exit(replays && small >= SMALL_MIN ? 0 : 1);
    }

    /** Finds a failing run of a mutant, and shrinks it. */
    static Case shrink(Mutant mutant) {
        int seeds = Hunt.of(mutant, 1, SEEDS_MAX).seeds().orElseThrow();
        ScriptRunner subject = Bed.subject(mutant.workload(), mutant.program(), seeds);
        var before = subject.run(Optional.empty());
        var budget = new ShrinkBudget(RUNS_MAX, Duration.ofHours(1), Long.MAX_VALUE, line -> {});
        var shrunk = subject.failed(Optional.empty(), before)
                .shrink(Optional.empty(), budget)
                .orElseThrow();
        var stored = ScriptFile.read(ScriptFile.write(shrunk.trial().script()));
        var replayed = subject.run(Optional.of(stored)).results();
        return new Case(mutant, before, shrunk, budget.runs(), mutant.isExposedBy(replayed));
    }

    static List<String> steps(FailedRun<?, ?> shrunk) {
        return ConsoleReport.lines(Reporting.ofProperties().explain(shrunk).orElseThrow());
    }
}
