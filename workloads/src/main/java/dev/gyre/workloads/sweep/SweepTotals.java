package dev.gyre.workloads.sweep;

import dev.gyre.core.audit.FindingRules;
import dev.gyre.core.checker.Validity;
import dev.gyre.core.search.Sweep;
import dev.gyre.workloads.result.SweepSummary;
import dev.gyre.workloads.shrink.ScriptRunner;
import java.util.Locale;

/** The sum of the seeds of a workload that have passed. Not thread-safe. */
public final class SweepTotals {
    private static final double NANOS_PER_SECOND = 1e9;

    private final SweepSummary summary;
    private double simulatedSeconds;
    private int seeds;

    /** Creates the sum of no seeds, given the findings that the test allows or forbids. */
    public SweepTotals(FindingRules findingRules) {
        summary = new SweepSummary(findingRules);
    }

    /** Adds a seed. */
    public void add(Sweep.Seed<ScriptRunner.Outcome> seed) {
        var outcome = seed.trial();
        var one = SweepSummary.of(seed.number(), outcome.run(), outcome.results(), outcome.simulated().sometimes());
        if (seed.isRepeated()) {
            one.addRepetition(seed.number(), seed.difference());
        }
        summary.add(one);
        summary.observations().addAll(outcome.simulated().observations());
        simulatedSeconds += outcome.simulated().nanos() / NANOS_PER_SECOND;
        seeds++;
    }

    /** Returns what the seeds have covered, and the verdict of the sweep. */
    public SweepSummary summary() {
        return summary;
    }

    /** Returns a line about the size and the speed of the sweep. */
    public String speed(long wallNanos, int cores) {
        double wall = wallNanos / NANOS_PER_SECOND;
        int inconclusive = summary.inconclusive();
        return String.format(
                Locale.ROOT,
                "%d seeds %s%s: %.0f simulated seconds in %.1f s on %d cores, %.1f seeds per second,"
                        + " %.0f simulated seconds per second and core",
                seeds - inconclusive,
                summary.validity() == Validity.INVALID ? "violated no guarantee" : "passed",
                inconclusive == 0 ? "" : ", " + inconclusive + " were inconclusive",
                simulatedSeconds,
                wall,
                cores,
                seeds / wall,
                simulatedSeconds / wall / cores);
    }
}
