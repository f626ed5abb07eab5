package dev.gyre.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.Event;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.Outcome;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.SimulationProblem;
import dev.gyre.core.StorageException;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class SimulationTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private static Simulation<GossipSet.Msg, GossipSet.Tick> cluster(
            ServiceFactory<GossipSet.Msg, GossipSet.Tick> factory) {
        return Simulation.of(GossipSet.Msg.class, factory).nodes(5).nemesis("without-crashes");
    }

    /** Adds ten elements a second; in the end every node must have every element whose addition was acknowledged. */
    private static void nothingAcknowledgedIsLost(SimulationRun<GossipSet.Msg> run) {
        var client = run.client();
        var acknowledged = new TreeSet<Long>();
        var next = new AtomicLong();
        run.every(Duration.ofMillis(100), () -> {
            long element = next.incrementAndGet();
            client.call(run.anyNode(), new GossipSet.Msg.Add(element), SECOND).whenDone(outcome -> {
                if (outcome instanceof Outcome.Ok) {
                    acknowledged.add(element);
                }
            });
        });
        run.whenSettled(() -> {
            for (var node : run.nodeIds()) {
                var reply = client.call(node, new GossipSet.Msg.Read(), SECOND);
                run.check(() -> {
                    var elements = ((GossipSet.Msg.ReadOk) reply.outcome().orThrow()).elements();
                    assertThat(elements).as("elements at " + node).containsAll(acknowledged);
                });
            }
        });
        run.check(() -> assertThat(acknowledged).hasSizeGreaterThan(50));
    }

    @Test
    @Sweep
    @EveryCommit
    void rightServiceHoldsUnderEveryFaultThatItIsMadeFor() {
        var seeds = Seeds.of(20, 200);
        cluster(GossipSet::right).sweep(seeds.first(), seeds.count(), SimulationTest::nothingAcknowledgedIsLost);
    }

    /** This happens when a node learns late of a sync that failed during the chaos phase. */
    @Test
    void nodeThatEndsWhenAllIsMendedIsStartedOnceMore() {
        var lives = new AtomicLong();
        Simulation.<GossipSet.Msg, String>of(GossipSet.Msg.class, node -> {
                    if (lives.incrementAndGet() == 1) {
                        node.timers().after(SECOND.plusMillis(10), "late");
                    }
                    return (event, network) -> {
                        if (event instanceof Event.Signal) {
                            throw new StorageException(StorageException.Kind.FAILED, "a sync has failed");
                        }
                    };
                })
                .nodes(1)
                .faults(FaultPlan.NONE)
                .chaos(SECOND)
                .settle(SECOND)
                .allow(SimulationProblem.STOP_UNEXPLAINED)
                .run(1, run -> {});
        assertThat(lives).hasValue(2);
    }

    /** This lets a test crash a node between any two messages. */
    @Test
    void faultThatStrikesWhenAMessageIsTakenStrikesBeforeTheNextMessage() {
        var seen = new ArrayList<String>();
        cluster(GossipSet::right).faults(FaultPlan.NONE).chaos(SECOND).run(1, run -> {
            run.client().call("n0", new GossipSet.Msg.Add(1), SECOND);
            run.observe(new SimulatedNetwork.Observer() {
                @Override
                public void taken(long number, Letter letter) {
                    note(letter, "taken");
                    if (SimulatedNetwork.isNode(letter.src()) && letter.dest().equals("n1") && seen.size() < 5) {
                        run.inject(new Fault.Crash("n1"));
                    }
                }

                @Override
                public void dropped(long number, Letter letter, String reason) {
                    note(letter, reason);
                }

                private void note(Letter letter, String what) {
                    if (letter.dest().equals("n1") && run.nowNanos() < SECOND.toNanos()) {
                        seen.add(what);
                    }
                }
            });
        });
        assertThat(seen).containsExactly("taken", "n1 is down", "n1 is down", "n1 is down");
    }

    @Test
    void runThatIsFinishedMendsAllAndMakesItsLastRequestsAtOnce() {
        var crash = FaultPlan.NONE.with(SECOND, new Fault.Crash("n0"));
        var report = cluster(GossipSet::right).faults(crash).run(1, run -> {
            run.after(SECOND.multipliedBy(2), run::finish);
            run.whenSettled(() -> {
                var reply = run.client().call("n0", new GossipSet.Msg.Read(), SECOND);
                reply.whenDone(outcome -> run.finish());
                run.check(() -> assertThat(reply.outcome()).isInstanceOf(Outcome.Ok.class));
            });
        });
        assertThat(report.simulated()).isEqualTo(SECOND.multipliedBy(2));
    }

    @Test
    void wrongServiceIsCaughtAndTheSeedReplaysTheSameFailure() {
        var simulation = cluster(GossipSet::wrong);
        var failure = failureOf(() -> simulation.sweep(1, 20, SimulationTest::nothingAcknowledgedIsLost));
        var again = failureOf(() -> simulation.run(failure.seed(), SimulationTest::nothingAcknowledgedIsLost));
        assertThat(failure).hasMessageStartingWith("seed " + failure.seed() + " fails at ");
        assertThat(again).hasMessage(failure.getMessage());
    }

    private static SimulationFailure failureOf(Runnable action) {
        try {
            action.run();
        } catch (SimulationFailure failure) {
            return failure;
        }
        throw new AssertionError("no run failed");
    }

    @Test
    @EveryCommit
    void sameSeedGivesTheSameHashAndAnotherSeedAnother() {
        var simulation = cluster(GossipSet::right);
        var report = simulation.verify(7, SimulationTest::nothingAcknowledgedIsLost);
        assertThat(report.simulated()).isEqualTo(Duration.ofSeconds(45));
        assertThat(report.events()).isGreaterThan(1000);
        assertThat(simulation.run(7, SimulationTest::nothingAcknowledgedIsLost).hash())
                .isEqualTo(report.hash());
        assertThat(simulation.run(8, SimulationTest::nothingAcknowledgedIsLost).hash())
                .isNotEqualTo(report.hash());
    }

    @Test
    void hashIsTheSameOnEveryJdk() {
        var report = cluster(GossipSet::right).run(42, SimulationTest::nothingAcknowledgedIsLost);
        assertThat(Long.toHexString(report.hash())).isEqualTo("3a16474650c45bc9");
    }

    @Test
    void serviceThatIsNotDeterministicIsNamedByItsFirstEventThatDiffers() {
        var calls = new AtomicLong();
        var simulation = cluster(node -> {
            if (calls.incrementAndGet() == 7) {
                node.network().send("n0", new GossipSet.Msg.Gossip(List.of()));
            }
            return GossipSet.right(node);
        });
        assertThatThrownBy(() -> simulation.faults(FaultPlan.NONE).verify(1, run -> {}))
                .isInstanceOf(SimulationFailure.class)
                .hasMessage("seed 1 is not deterministic: event 1 is \"0.500000 s: sent n0 -> n1 gossip\" in one run"
                        + " and \"0.000000 s: sent n1 -> n0 gossip\" in the next");
    }

    @Test
    void crashedNodeForgetsAndTheSimulationFindsIt() {
        assertThatThrownBy(() -> Simulation.of(GossipSet.Msg.class, GossipSet::right)
                        .nodes(1)
                        .faults(FaultPlan.NONE.with(
                                Duration.ofSeconds(10),
                                Duration.ofSeconds(11),
                                new Fault.Crash("n0"),
                                new Fault.Restart("n0")))
                        .run(1, SimulationTest::nothingAcknowledgedIsLost))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContaining("elements at n0")
                .hasMessageContaining("10.000 s Crash[node=n0]");
    }

    @Test
    void exceptionFromAServiceFailsTheRun() {
        assertThatThrownBy(() -> cluster(GossipSet::right)
                        .run(
                                1,
                                run -> run.every(
                                        SECOND, () -> run.client().call("n1", new GossipSet.Msg.AddOk(), SECOND))))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContaining("a node failed: java.lang.IllegalStateException: nobody asked");
    }

    @Test
    void brokenInvariantFailsTheRun() {
        var simulation = Simulation.<GossipSet.Msg, GossipSet.Tick>of(GossipSet.Msg.class, node -> (event, network) -> {
            throw new InvariantViolation("two leaders in term 3");
        });
        assertThatThrownBy(() -> simulation.run(
                        1, run -> run.every(SECOND, () -> run.client().call("n1", new GossipSet.Msg.Read(), SECOND))))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContaining("two leaders in term 3");
    }

    @Test
    void plannedFaultOfAnUnknownNodeIsNamed() {
        assertThatThrownBy(() -> cluster(GossipSet::right)
                        .faults(FaultPlan.NONE.with(SECOND, new Fault.Crash("n9")))
                        .run(1, run -> {}))
                .hasMessageContaining("n9 is not one of the nodes [n0, n1, n2, n3, n4]");
    }

    sealed interface Hello {
        record Greeting(String from) implements Hello {}

        record Read() implements Hello {}

        record ReadOk(List<String> seen) implements Hello {}
    }

    private static void callBothNodes(SimulationRun<Hello> run, List<Object> answers) {
        run.after(
                SECOND,
                () -> run.nodeIds()
                        .forEach(id ->
                                run.client().call(id, new Hello.Read(), SECOND).whenDone(answers::add)));
    }

    @Test
    void whatANodeSendsWhileItIsMadeArrivesAtNodesThatAreMadeLater() {
        var answers = new ArrayList<>();
        Simulation.<Hello, Void>of(Hello.class, node -> {
                    node.network().broadcast(new Hello.Greeting(node.nodeId()));
                    var seen = new ArrayList<String>();
                    return (event, network) -> {
                        if (event instanceof Event.Received<Hello, Void>(var message)) {
                            switch (message.payload()) {
                                case Hello.Greeting(var from) -> seen.add(from);
                                default -> network.reply(message, new Hello.ReadOk(List.copyOf(seen)));
                            }
                        }
                    };
                })
                .nodes(2)
                .faults(FaultPlan.NONE)
                .chaos(SECOND.multipliedBy(2))
                .run(1, run -> callBothNodes(run, answers));
        assertThat(answers)
                .containsExactly(
                        new Outcome.Ok<>(new Hello.ReadOk(List.of("n1"))),
                        new Outcome.Ok<>(new Hello.ReadOk(List.of("n0"))));
    }

    /** Returns a simulation whose node sends a list and then keeps modifying it. */
    private static Simulation<Hello, Void> sharing(UnaryOperator<List<String>> copy) {
        return Simulation.<Hello, Void>of(Hello.class, node -> {
                    var seen = new ArrayList<String>();
                    return (event, network) -> {
                        if (event instanceof Event.Received<Hello, Void>(var message)
                                && message.payload() instanceof Hello.Read) {
                            network.broadcast(new Hello.ReadOk(copy.apply(seen)));
                            seen.add(message.src());
                        }
                    };
                })
                .nodes(2)
                .faults(FaultPlan.NONE)
                .chaos(SECOND.multipliedBy(2));
    }

    @Test
    void payloadThatIsChangedAfterItWasSentIsNamed() {
        sharing(List::copyOf).run(1, run -> callBothNodes(run, new ArrayList<>()));
        // A seed that encodes messages sends the payload as it was.
        for (var live : List.<UnaryOperator<List<String>>>of(seen -> seen, Collections::unmodifiableList)) {
            assertThatThrownBy(() ->
                            sharing(live).encodeMessages(false).run(1, run -> callBothNodes(run, new ArrayList<>())))
                    .isInstanceOf(SimulationFailure.class)
                    .hasMessageContaining("\"seen\" of the payload " + Hello.ReadOk.class.getName()
                            + " was changed after it was sent")
                    .hasMessageContaining("send a copy");
        }
    }

    @Test
    @SuppressWarnings("NullAway") // what is tested is that somebody has made this mistake
    void nullThatNoNodeWouldReadIsRefusedWhereItIsSent() {
        assertThatThrownBy(() -> Simulation.<Hello, Void>of(
                                Hello.class, node -> (event, network) -> network.send("n1", new Hello.Greeting(null)))
                        .nodes(2)
                        .faults(FaultPlan.NONE)
                        .chaos(SECOND.multipliedBy(2))
                        .run(1, run -> callBothNodes(run, new ArrayList<>())))
                .hasMessageContaining("\"from\" of " + Hello.Greeting.class.getName() + " is null");
    }
}
