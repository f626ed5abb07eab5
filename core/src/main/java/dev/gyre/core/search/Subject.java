package dev.gyre.core.search;

import dev.gyre.core.explain.Reporting;
import dev.gyre.core.harness.ShrinkBudget;
import dev.gyre.core.simulation.SimulationFailure;
import java.util.Optional;

/**
 * A scenario or a workload on a cluster, for one sweep of a {@code Simulation}.
 *
 * @param <T> the result of a run
 */
public interface Subject<T extends Trial> {
    /**
     * Runs a seed, and returns its failure instead of throwing it.
     *
     * @param showsOutput whether the nodes' log goes to the console
     */
    T run(long seed, boolean transcribes, boolean showsOutput);

    /** Adds a seed that has passed to the summary. */
    void count(Sweep.Seed<T> passed);

    /** Returns the report of a failed seed, after shrinking it if there is a budget for that. */
    SimulationFailure explain(Sweep.Seed<T> failed, Optional<ShrinkBudget> budget, Reporting reporting);

    /**
     * Ends a sweep whose seeds have all passed.
     *
     * @param hasSeveralSeeds whether the sweep must have reached all that the test is meant to cover
     * @throws AssertionError if it has not
     */
    void conclude(boolean hasSeveralSeeds);
}
