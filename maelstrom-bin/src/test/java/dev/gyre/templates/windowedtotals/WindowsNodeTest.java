package dev.gyre.templates.windowedtotals;

import dev.gyre.core.simulation.Simulation;
import dev.gyre.junit.SimulationTest;
import dev.gyre.workloads.Workload;
import java.time.Duration;

class WindowsNodeTest {
    /** Each seed has another cluster, load and set of faults. More seeds and longer chaos find rarer bugs. */
    @SimulationTest(seeds = 30)
    void everyAcknowledgedAddCountsOnce(Simulation<?, ?> simulation) {
        simulation
                .running(WindowsNode.Msg.class, WindowsNode::new)
                .nemesis("all")
                .chaos(Duration.ofSeconds(10))
                .test(Workload.named("windowed-totals"));
    }

    /** The disks stall, and then the power fails. This finds a node that acknowledges a write before it is durable. */
    @SimulationTest(seeds = 20)
    void acknowledgedWritesSurvivePowerLoss(Simulation<?, ?> simulation) {
        simulation
                .running(WindowsNode.Msg.class, WindowsNode::new)
                .nodes(3)
                .nemesis("lost-writes")
                .chaos(Duration.ofSeconds(15))
                .test(Workload.named("windowed-totals"));
    }
}
