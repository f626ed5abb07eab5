package dev.gyre.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.SimulatedClient;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.raft.catalogue.CatalogueRequest;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Groups that are created, used and dropped under faults. Some lose their logs at every node after the first command. */
class CatalogueSweepTest {
    private static final Duration CHAOS = Duration.ofSeconds(15);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** An added group that loses all its logs as soon as it has a leader. */
    private static final String LOST = "lost";

    @Test
    @Sweep
    @Slow
    void groupIsFoundedOnceAndLeavesNothingBehind() {
        Seeds.of(4, 300).forEachInParallel(seed -> {
            var tenants = new Tenants("added", LOST);
            Simulation.of(ReplicaProtocol.class, tenants::start)
                    .nodes(seed % 4 == 0 ? 5 : 3)
                    .nemesis("all")
                    .chaos(CHAOS)
                    .settle(Duration.ofMinutes(2))
                    .run(seed, run -> play(run, tenants));
        });
    }

    private static void play(SimulationRun<ReplicaProtocol> run, Tenants tenants) {
        var lives = IntStream.range(0, 3)
                .mapToObj(i -> new Life(run, tenants, "g" + i, i == 0))
                .toList();
        lives.forEach(life -> run.after(Duration.ofMillis(run.random().nextLong(CHAOS.toMillis() / 2)), life::begin));
        loseLogsWhenLed(run, tenants);
        run.whenSettled(() -> finishWhenEnded(run, lives));
        run.check(() -> {
            for (var life : lives) {
                assertThat(life.hasEnded).as("%s has been dropped", life.name).isTrue();
                assertThat(tenants.numbersOf(life.name))
                        .as("foundings of %s", life.name)
                        .hasSize(1);
            }
            assertThat(tenants.numbersOf("added")).hasSize(1);
            assertThat(tenants.numbersOf(LOST)).hasSize(1);
            assertThat(run.nodeIds())
                    .allSatisfy(id -> assertThat(tenants.storedAt(id)).containsExactly("added", LOST));
        });
    }

    private static void loseLogsWhenLed(SimulationRun<?> run, Tenants tenants) {
        if (tenants.numbersOf(LOST).isEmpty()) {
            run.after(Duration.ofMillis(5), () -> loseLogsWhenLed(run, tenants));
        } else {
            loseLogs(run, tenants, LOST);
        }
    }

    private static void loseLogs(SimulationRun<?> run, Tenants tenants, String group) {
        for (var node : run.nodeIds()) {
            tenants.wipe(node, group + ".");
            run.inject(new Fault.Crash(node));
            run.inject(new Fault.Restart(node));
        }
    }

    private static void finishWhenEnded(SimulationRun<?> run, List<Life> lives) {
        boolean haveEnded = lives.stream().allMatch(life -> life.hasEnded);
        run.after(Duration.ofSeconds(8), haveEnded ? run::finish : () -> finishWhenEnded(run, lives));
    }

    /** One group. Each step is repeated at any node until it has succeeded. */
    private static final class Life {
        final String name;
        boolean hasEnded;
        private final SimulationRun<ReplicaProtocol> run;
        private final Tenants tenants;
        private final boolean losesLogs;
        private final SimulatedClient<CatalogueRequest> catalogue;
        private final NodeClient<Registry.Command, Optional<String>> client;

        Life(SimulationRun<ReplicaProtocol> run, Tenants tenants, String name, boolean losesLogs) {
            this.run = run;
            this.tenants = tenants;
            this.name = name;
            this.losesLogs = losesLogs;
            catalogue = run.client(CatalogueRequest.class);
            client = NodeClient.in(run, name, Registry.SPEC);
        }

        void begin() {
            ask(
                    new CatalogueRequest.Create(name, Tenants.KIND, List.of()),
                    () -> repeat(() -> client.submit(new Registry.Put("key", name)), this::end));
        }

        private void end() {
            if (losesLogs) {
                loseLogs(run, tenants, name);
            }
            run.after(Duration.ofSeconds(3), () -> ask(new CatalogueRequest.Drop(name), () -> hasEnded = true));
        }

        private void ask(CatalogueRequest request, Runnable next) {
            repeat(() -> catalogue.call(run.anyNode(), request, TIMEOUT), next);
        }

        private void repeat(Supplier<Promise<?>> attempt, Runnable next) {
            attempt.get()
                    .whenDone(outcome -> run.after(
                            Duration.ofMillis(50), outcome instanceof Outcome.Ok ? next : () -> repeat(attempt, next)));
        }
    }
}
