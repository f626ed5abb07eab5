package dev.gyre.core.simulation;

import dev.gyre.core.Problem;
import dev.gyre.core.search.SweepTotals;
import java.util.ArrayList;
import java.util.List;

/**
 * What the runs of a sweep have found and covered: the findings, the faults that were injected, the checks that ran, the
 * outcomes of the clients' requests, and the
 * {@linkplain SimulationRun#sometimes sometimes assertions}. A seed that ran twice counts once.
 *
 * @see Simulation#onSummary
 */
public final class SweepSummary {
    private final SweepTotals totals;

    SweepSummary(SweepTotals totals) {
        this.totals = totals;
    }

    /**
     * Returns the findings that did not fail a run, each by its first occurrence. Their codes are those of
     * {@link dev.gyre.core.SimulationProblem} and {@link dev.gyre.core.ServiceProblem}.
     *
     * @since 0.5.0
     */
    public List<Problem> findings() {
        return totals.observations().findings();
    }

    /**
     * Returns how often the {@linkplain Invariants invariants} of a name were evaluated.
     *
     * @since 0.5.0
     */
    public long evaluationsOf(String invariant) {
        return totals.observations().runsOf(InvariantChecker.checkName(invariant));
    }

    /**
     * Returns how often a fault of {@link Simulation#nemesis} took effect: the nodes used what it affects, such as their disks,
     * while it was active.
     *
     * @since 0.5.0
     */
    public long effectsOf(String fault) {
        return totals.observations().effectsOf(fault);
    }

    /** Returns the number of seeds that ran. */
    public int seeds() {
        return totals.seeds();
    }

    /** Returns the number of seeds that ran twice, to check that they are deterministic. */
    public int repeatedSeeds() {
        return totals.repeated();
    }

    /**
     * Returns how often a fault of {@link Simulation#nemesis} was injected. A {@link Fault} of a plan or a scenario counts under the
     * name of the one with the same effect. Fault points count each time that one fires.
     *
     * @param fault its name, such as {@code kill-process}
     * @since 0.4.0
     */
    public long injectionsOf(String fault) {
        return totals.injectionsOf(fault);
    }

    /**
     * Returns the number of clients' requests that succeeded.
     *
     * @param type the wire name of the request or the function of a workload, such as {@code read}
     */
    public long served(String type) {
        return totals.served(type);
    }

    /** Returns the number of seeds in which the sometimes assertion of this name held. */
    public int seedsWith(String name) {
        return totals.sometimes().runsOf(name);
    }

    /** Returns the summary as text for people. The layout may change between releases. */
    @Override
    public String toString() {
        var lines = new ArrayList<>(totals.observations().findingLines(true));
        lines.add(describeCoverage());
        return String.join("\n", lines);
    }

    /** Returns the text without the findings. */
    String describeCoverage() {
        return (Wording.count(seeds(), "seed") + " ran, " + repeatedSeeds() + " of them twice to check determinism\n"
                        + String.join("\n", totals.lines()))
                .strip();
    }
}
