package dev.gyre.templates.linmutex;

import dev.gyre.core.simulation.Simulation;
import dev.gyre.junit.SimulationTest;
import dev.gyre.workloads.Workload;
import java.time.Duration;

class LockNodeTest {
    /** Each seed has another cluster, load and set of faults. More seeds and longer chaos find rarer bugs. */
    @SimulationTest(seeds = 10)
    void lockHasOneHolderAtATime(Simulation<?, ?> simulation) {
        simulation
                .running(LockNode.Msg.class, LockNode::new)
                .nemesis("all")
                .chaos(Duration.ofSeconds(5))
                .test(Workload.named("lin-mutex"));
    }
}
