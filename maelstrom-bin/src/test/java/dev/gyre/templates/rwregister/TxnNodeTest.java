package dev.gyre.templates.rwregister;

import dev.gyre.core.simulation.Simulation;
import dev.gyre.junit.SimulationTest;
import dev.gyre.workloads.Workload;
import java.time.Duration;

class TxnNodeTest {
    /** Each seed has another cluster, load and set of faults. More seeds and longer chaos find rarer bugs. */
    @SimulationTest(seeds = 10)
    void transactionsAreStrictlySerializable(Simulation<?, ?> simulation) {
        simulation
                .running(TxnNode.Msg.class, TxnNode::new)
                .nemesis("all")
                .chaos(Duration.ofSeconds(5))
                .test(Workload.named("txn-rw-register"));
    }
}
