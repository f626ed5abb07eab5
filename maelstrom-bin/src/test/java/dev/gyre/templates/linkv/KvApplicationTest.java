package dev.gyre.templates.linkv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gyre.core.Outcome;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.junit.SimulationTest;
import java.time.Duration;
import java.util.TreeSet;

class KvApplicationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** A scenario makes requests of its own while faults strike all roles, and checks the result when they are healed. */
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
