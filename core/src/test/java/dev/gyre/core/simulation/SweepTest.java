package dev.gyre.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Outcome;
import dev.gyre.core.SimulationHooks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests what a sweep checks and reports beyond its single runs. */
class SweepTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    sealed interface Msg {
        record Get() implements Msg {}

        record Put() implements Msg {}

        record Value(List<String> parts) implements Msg {}
    }

    /** Returns a cluster that answers each get with a value, and refuses each put. */
    private static Simulation<Msg, Void> answering(Supplier<String> value) {
        return Simulation.<Msg, Void>of(Msg.class, node -> (event, network) -> {
                    if (event instanceof Event.Received<Msg, Void>(var message)) {
                        SimulationHooks.of(node)
                                .sometimes("n2 is asked", node.nodeId().equals("n2"));
                        if (message.payload() instanceof Msg.Get) {
                            network.reply(message, new Msg.Value(List.of("x".repeat(500), value.get())));
                        } else {
                            network.reply(message, ErrorCode.NOT_SUPPORTED, "read only");
                        }
                    }
                })
                .faults(FaultPlan.NONE)
                .chaos(SECOND);
    }

    private static Scenario<Msg> getAt(String node) {
        return run -> run.client().call(node, new Msg.Get(), SECOND);
    }

    @Test
    void assertionOfANodeThatHoldsInNoSeedFailsTheSweep() {
        answering(() -> "a").sweep(1, 3, getAt("n2"));

        assertThatThrownBy(() -> answering(() -> "a").sweep(1, 3, getAt("n0")))
                .hasMessageStartingWith("sometimes(\"n2 is asked\") held in none of the 3 seeds");
    }

    @Test
    void sweepInWhichNothingIsAcknowledgedFails() {
        Scenario<Msg> refused = run -> {
            var acknowledged = new ArrayList<Outcome<Msg>>();
            run.client().call("n2", new Msg.Put(), SECOND).whenDone(outcome -> {
                if (outcome instanceof Outcome.Ok) {
                    acknowledged.add(outcome);
                }
            });
            run.check(() -> run.sometimes("an add is acknowledged", !acknowledged.isEmpty()));
        };

        assertThatThrownBy(() -> answering(() -> "a").sweep(1, 3, refused))
                .hasMessageStartingWith("sometimes(\"an add is acknowledged\") held in none of the 3 seeds");
    }

    @Test
    void oneSeedIsEnoughForAnAssertionAndASingleSeedNeedNotMeetIt() {
        var seeds = new ArrayList<Long>();
        var simulation = answering(() -> "a").beforeEachRun(seeds::add);
        Scenario<Msg> scenario = run -> {
            run.sometimes("seed 2", seeds.getLast() == 2);
            run.sometimes("seed 2", false);
        };

        simulation.sweep(1, 3, scenario);
        simulation.sweep(3, 1, scenario);
        assertThatThrownBy(() -> simulation.sweep(3, 2, scenario)).hasMessageContaining("\"seed 2\" never held");
    }

    @Test
    void summaryCountsFaultsAndRequestsByKind() {
        var summaries = new ArrayList<SweepSummary>();
        answering(() -> "a")
                .nemesis("services")
                .nodes(1)
                .replaying(1)
                .onSummary(summaries::add)
                .test(run -> {});
        answering(() -> "a").onSummary(summaries::add).sweep(1, 4, run -> {
            run.inject(new Fault.Crash("n0"));
            run.inject(new Fault.Crash("n1"));
            run.inject(new Fault.Loss(0));
            getAt("n0").play(run);
            getAt("n2").play(run);
            run.client().call("n2", new Msg.Put(), SECOND);
        });

        assertThat(summaries.getFirst().toString()).containsPattern("services +0 +0  never injected");
        var summary = summaries.getLast();
        assertThat(summary.injectionsOf("kill")).isEqualTo(8);
        assertThat(summary.served("get")).isEqualTo(4);
        assertThat(summary.seedsWith("n2 is asked")).isEqualTo(4);
        assertThat(summary).hasToString("""
                4 seeds ran, 1 of them twice to check determinism
                  operation             made         ok     failed    unknown
                  get                      8          4          0          4
                  put                      4          0          4          0  never served

                  fault             injected   in seeds
                  kill                     8          4

                  sometimes "n2 is asked" held in 4 seeds""");
    }

    @Test
    void randomPayloadFailsAPassingSweepAndIsShownWhereItDiffers() {
        var values = new TreeSet<String>();
        var simulation = answering(() -> {
            var value = UUID.randomUUID().toString();
            values.add(value);
            return value;
        });

        assertThatThrownBy(() -> simulation.sweep(1, 2, getAt("n2")))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageStartingWith("seed 1 ")
                .hasMessageContainingAll("n2 -> c1 value re #1 carries …", values.first(), values.last());
        simulation.repeatEvery(0).sweep(1, 2, getAt("n2"));
    }

    @Test
    void firstSeedAndAShareOfTheOthersRunTwice() {
        var seeds = new ArrayList<Long>();
        var simulation = answering(() -> "a").beforeEachRun(seeds::add).repeatEvery(3);

        simulation.sweep(1, 5, run -> {});
        simulation.sweep(7, 1, run -> {});
        simulation.replaying(9).sweep(1, 5, run -> {});

        assertThat(seeds).containsExactly(1L, 1L, 2L, 3L, 4L, 4L, 5L, 7L, 9L, 9L);
    }

    @Test
    void seedThatFailsOnlyTheSecondTimeIsNotDeterministic() {
        var runs = new ArrayList<Long>();

        assertThatThrownBy(() -> answering(() -> "a")
                        .beforeEachRun(runs::add)
                        .sweep(1, 2, run -> run.check(() -> assertThat(runs).hasSize(1))))
                .hasMessageContaining("it passes in one run and fails in the next");
    }
}
