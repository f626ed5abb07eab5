package dev.gyre.templates.kafka;

import dev.gyre.core.simulation.Simulation;
import dev.gyre.junit.SimulationTest;
import dev.gyre.workloads.Workload;
import java.time.Duration;

class LogNodeTest {
    /** Each seed has another cluster, load and set of faults. More seeds and longer chaos find rarer bugs. */
    @SimulationTest(seeds = 10)
    void acknowledgedMessagesStayAtTheirOffsets(Simulation<?, ?> simulation) {
        simulation
                .running(LogNode.Msg.class, LogNode::new)
                .nemesis("all")
                .chaos(Duration.ofSeconds(5))
                .test(Workload.named("kafka"));
    }
}
