package dev.gyre.core.simulation;

import dev.gyre.core.Internal;
import dev.gyre.core.search.ClusterSpec;
import dev.gyre.core.search.Subject;

/**
 * Generated requests together with the checker of their guarantee, for {@link Simulation#test(SimulatedWorkload)}. Use
 * the class {@code Workload} of the artifact {@code gyre-workloads}. For requests of your own, write a {@link Scenario}.
 *
 * @since 0.4.0
 */
public abstract class SimulatedWorkload {
    /**
     * Creates a workload. Only Gyre's own modules can extend this class.
     *
     * @hidden
     */
    @Internal
    protected SimulatedWorkload() {}

    /**
     * Prepares one sweep on a cluster.
     *
     * @hidden
     */
    @Internal
    protected abstract Subject<?> on(ClusterSpec cluster);
}
