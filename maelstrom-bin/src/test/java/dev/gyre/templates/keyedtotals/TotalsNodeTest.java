package dev.gyre.templates.keyedtotals;

import dev.gyre.core.simulation.Simulation;
import dev.gyre.junit.SimulationTest;
import dev.gyre.workloads.Workload;
import java.time.Duration;

class TotalsNodeTest {
    /** Each seed has another cluster, load and set of faults. More seeds and longer chaos find rarer bugs. */
    @SimulationTest(seeds = 10)
    void everyAcknowledgedAddCountsOnce(Simulation<?, ?> simulation) {
        simulation
                .running(TotalsNode.Msg.class, TotalsNode::new)
                .nemesis("all")
                .chaos(Duration.ofSeconds(5))
                .test(Workload.named("keyed-totals"));
    }
}
