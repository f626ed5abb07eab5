package dev.gyre.templates.availabletxn;

import dev.gyre.core.checker.elle.ConsistencyModel;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.junit.SimulationTest;
import dev.gyre.workloads.Workload;
import java.time.Duration;

class TxnNodeTest {
    /** Each seed has another cluster, load and set of faults. More seeds and longer chaos find rarer bugs. */
    @SimulationTest(seeds = 10)
    void transactionsReadOnlyCommittedValues(Simulation<?, ?> simulation) {
        simulation
                .running(TxnNode.Msg.class, TxnNode::new)
                .nemesis("without-crashes")
                .chaos(Duration.ofSeconds(5))
                .test(Workload.named("txn-rw-register").withConsistency(ConsistencyModel.READ_COMMITTED));
    }
}
