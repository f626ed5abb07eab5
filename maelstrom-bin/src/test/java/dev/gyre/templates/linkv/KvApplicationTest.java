package dev.gyre.templates.linkv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gyre.core.Outcome;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.junit.SimulationTest;
import dev.gyre.workloads.Workload;
import java.time.Duration;
import java.util.TreeSet;

class KvApplicationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** The workload calls the gateways, while faults strike all roles. More seeds and longer chaos find rarer bugs. */
    @SimulationTest(seeds = 20)
    void everyKeyIsLinearizable(Simulation<?, ?> simulation) {
        simulation
                .running(KvApplication.APPLICATION, KvApplication.GATEWAYS)
                .chaos(Duration.ofSeconds(10))
                .test(Workload.named("lin-kv"));
    }

    /** A scenario makes requests of its own, and checks the result when the faults are healed. */
    @SimulationTest(seeds = 20)
    void acknowledgedWritesAreKept(Simulation<?, ?> simulation) {
        simulation
                .running(KvApplication.APPLICATION, KvApplication.GATEWAYS)
                .chaos(Duration.ofSeconds(10))
                .test(run -> {
                    var client = run.client();
                    var acknowledged = new TreeSet<Long>();
                    run.every(Duration.ofMillis(250), () -> {
                        long key = run.random().nextLong();
                        client.call(run.anyNode(), new KvNode.Msg.Write(key, key), TIMEOUT)
                                .whenDone(outcome -> {
                                    if (outcome instanceof Outcome.Ok) {
                                        acknowledged.add(key);
                                    }
                                });
                    });
                    run.whenSettled(() -> {
                        for (long key : acknowledged) {
                            var read = client.call(run.anyNode(), new KvNode.Msg.Read(key), TIMEOUT);
                            run.check(() -> assertEquals(
                                    new KvNode.Msg.ReadOk(key), read.outcome().orThrow()));
                        }
                    });
                });
    }
}
