package dev.gyre.templates.gset;

import dev.gyre.core.simulation.Simulation;
import dev.gyre.junit.SimulationTest;
import dev.gyre.workloads.Workload;
import java.time.Duration;

class SetNodeTest {
    /** Each seed has another cluster, load and set of faults. More seeds and longer chaos find rarer bugs. */
    @SimulationTest(seeds = 10)
    void everyNodeGetsEveryAcknowledgedElement(Simulation<?, ?> simulation) {
        simulation
                .running(SetNode.Msg.class, SetNode::new)
                .nemesis("without-crashes")
                .chaos(Duration.ofSeconds(5))
                .test(Workload.named("g-set"));
    }
}
