package dev.gyre.templates.linkv;

import dev.gyre.core.simulation.Simulation;
import dev.gyre.junit.SimulationTest;
import dev.gyre.workloads.Workload;
import java.time.Duration;

class KvNodeTest {
    /** Each seed has another cluster, load and set of faults. More seeds and longer chaos find rarer bugs. */
    @SimulationTest(seeds = 10)
    void everyKeyIsLinearizable(Simulation<?, ?> simulation) {
        simulation
                .running(KvNode.Msg.class, KvNode::new)
                .nemesis("all")
                .chaos(Duration.ofSeconds(5))
                .test(Workload.named("lin-kv"));
    }
}
