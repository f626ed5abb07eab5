package dev.gyre.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Service;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert;
import org.junit.jupiter.api.Test;

/** Background work in a simulation. */
class SimulatedWorkTest {
    sealed interface Msg {
        record Look(int key) implements Msg {}

        record Found(String value) implements Msg {}
    }

    /** The requests that reached the external system, whether or not their outcome was delivered. */
    private final List<Integer> asked = new ArrayList<>();

    private record Looker(NodeContext<Msg, String> node, List<Integer> asked) implements Service<Msg, String> {
        @Override
        public void step(Event<Msg, String> event, Network<Msg> network) {
            if (event instanceof Event.Received<Msg, String>(var message)
                    && message.payload() instanceof Msg.Look(int key)) {
                node.background(() -> {
                            asked.add(key);
                            return "value " + key;
                        })
                        .whenDone(found -> network.reply(message, new Msg.Found(found.orThrow())));
            }
        }
    }

    private Simulation<Msg, String> simulation() {
        return Simulation.<Msg, String>of(Msg.class, node -> new Looker(node, asked))
                .nodes(1)
                .chaos(Duration.ofSeconds(2))
                .settle(Duration.ofMillis(10));
    }

    /** Makes a call every ten milliseconds and records the outcomes. */
    private static void callOften(SimulationRun<Msg> run, List<Outcome<Msg>> outcomes) {
        var client = run.client();
        for (int i = 0; i < 100; i++) {
            int key = i;
            run.after(
                    Duration.ofMillis(10L * i),
                    () -> client.call("n0", new Msg.Look(key), Duration.ofMillis(500))
                            .whenDone(outcomes::add));
        }
    }

    @Test
    void workIsDoneLaterAndItsOutcomeIsAnEvent() {
        List<Outcome<Msg>> outcomes = new ArrayList<>();
        simulation().faults(FaultPlan.NONE).run(1, run -> callOften(run, outcomes));
        assertThat(outcomes).hasSize(100).allMatch(outcome -> outcome instanceof Outcome.Ok);
        assertThat(asked).hasSize(100);
    }

    @Test
    void workIsLostWithMessagesDoneOrNot() {
        List<Outcome<String>> heard = new ArrayList<>();
        var lossy = new FaultPlan(List.of(new FaultPlan.Step(Duration.ZERO, new Fault.Loss(0.5))));
        Simulation.<Msg, String>of(Msg.class, node -> {
                    for (int i = 0; i < 100; i++) {
                        node.timers().after(Duration.ofMillis(10), "ask");
                    }
                    return (event, network) -> node.background(() -> {
                                asked.add(1);
                                return "";
                            })
                            .whenDone(heard::add);
                })
                .nodes(1)
                .faults(lossy)
                .run(1, run -> {});
        long lost = heard.stream()
                .filter(outcome -> outcome instanceof Outcome.Unknown)
                .count();
        assertThat(heard).hasSize(100);
        assertThat(lost).isBetween(30L, 70L);
        assertThat(asked.size()).isGreaterThan((int) (100 - lost)).isLessThan(100);
    }

    @Test
    void crashLosesWorkOrItsOutcomeAndASeedRepeatsIt() {
        var simulation = simulation().nemesis("kill", "loss", "pause");
        int lost = 0;
        for (long seed = 1; seed <= 20; seed++) {
            List<Outcome<Msg>> outcomes = new ArrayList<>();
            asked.clear();
            simulation.verify(seed, run -> callOften(run, outcomes));
            long answered = outcomes.stream()
                    .filter(outcome -> outcome instanceof Outcome.Ok)
                    .count();
            lost += (int) (asked.size() - answered);
        }
        assertThat(lost).isPositive();
    }

    @Test
    void otherThreadsAreRefusedHereToo() {
        var refusal = new CompletableFuture<Throwable>();
        Simulation.<Msg, String>of(Msg.class, node -> {
                    var other = new Thread(() -> refusal.complete(
                            ThrowableAssert.catchThrowable(() -> node.signals().send("from elsewhere"))));
                    other.start();
                    refusal.join();
                    return (event, network) -> {};
                })
                .nodes(1)
                .run(1, run -> {});
        assertThat(refusal.join())
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("signals().send", "n0");
    }
}
