package dev.gyre.templates.starbroadcast;

import dev.gyre.core.simulation.Simulation;
import dev.gyre.junit.SimulationTest;
import dev.gyre.workloads.Workload;
import java.time.Duration;

class BroadcastNodeTest {
    /** Each seed has another cluster, load and set of faults. More seeds and longer chaos find rarer bugs. */
    @SimulationTest(seeds = 10)
    void everyNodeGetsEveryAcknowledgedElement(Simulation<?, ?> simulation) {
        simulation
                .running(BroadcastNode.Msg.class, BroadcastNode::new)
                .nemesis("without-crashes")
                .chaos(Duration.ofSeconds(5))
                .test(Workload.named("broadcast"));
    }
}
