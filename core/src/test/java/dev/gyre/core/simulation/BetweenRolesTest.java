package dev.gyre.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.NodeProblem;
import dev.gyre.core.Outcome;
import dev.gyre.core.Service;
import dev.gyre.core.SimulationProblem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the calls and faults between roles are those of separate clusters on a network. */
class BetweenRolesTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    sealed interface Msg {
        /** Asks a node to call another. */
        record Relay(String target, Msg.Call call) implements Msg {}

        record Call(boolean callsBack) implements Msg {}

        record Done() implements Msg {}
    }

    static final class Relay implements Service<Msg, Void> {
        final List<String> senders = new ArrayList<>();

        Relay(NodeContext<Msg, Void> node) {}

        @Override
        public void step(Event<Msg, Void> event, Network<Msg> network) {
            if (!(event instanceof Event.Received(var message))) {
                return;
            }
            senders.add(message.src());
            switch (message.payload()) {
                case Msg.Relay(var target, var call) -> network.reply(message, network.rpc(target, call, TIMEOUT));
                case Msg.Call(boolean callsBack)
                when callsBack -> network.reply(message, network.rpc(message.src(), new Msg.Call(false), TIMEOUT));
                default -> network.reply(message, new Msg.Done());
            }
        }
    }

    private static final Msg TO_STORE = new Msg.Relay("store0", new Msg.Call(false));

    private final SimulatedRole<Msg, Void> gateways = SimulatedRole.of("gateway", Msg.class, Relay::new);
    private final SimulatedRole<Msg, Void> stores = SimulatedRole.of("store", Msg.class, Relay::new);
    private final Simulation<Msg, Void> simulation =
            Simulation.of(gateways).with(stores).chaos(Duration.ofSeconds(20));

    /** Returns the kinds of outcomes of one call for each seed, which is made after two seconds. */
    private Set<String> outcomes(FaultPlan plan) {
        var kinds = new TreeSet<String>();
        simulation.faults(plan).allow(SimulationProblem.NEVER_SERVED).sweep(1, 20, run -> {
            var client = run.client();
            run.after(
                    SECOND.multipliedBy(2),
                    () -> client.call("gateway0", TO_STORE, TIMEOUT.multipliedBy(2))
                            .whenDone(outcome -> {
                                kinds.add(outcome.getClass().getSimpleName());
                                if (outcome instanceof Outcome.Failed<Msg>(var error)) {
                                    assertThat(error.problem().is(NodeProblem.NODE_UNREACHABLE))
                                            .isTrue();
                                    run.check(() -> assertThat(run.service("store0", Relay.class).senders)
                                            .isEmpty());
                                }
                            }));
        });
        return kinds;
    }

    static Stream<Fault> obstacles() {
        return Stream.of(
                new Fault.Crash("store0"),
                new Fault.OneWayCut("gateway0", "store0"),
                new Fault.OneWayCut("store0", "gateway0"));
    }

    @ParameterizedTest
    @MethodSource("obstacles")
    void callToAnUnreachableRoleFailsWithoutEffectOrTimesOut(Fault obstacle) {
        assertThat(outcomes(FaultPlan.NONE.with(SECOND, obstacle))).containsExactly("Failed", "Unknown");
    }

    @Test
    void callWaitsForARoleThatReturnsSoon() {
        var plan = FaultPlan.NONE.with(
                SECOND, SECOND.multipliedBy(3), new Fault.Crash("store0"), new Fault.Restart("store0"));

        assertThat(outcomes(plan)).containsExactly("Ok", "Unknown");
    }

    @Test
    void callerOfAnotherRoleIsAClientWhoseIdChangesWithItsRestart() {
        simulation.nemesis().run(1, run -> {
            var client = run.client();
            Stream.of(1, 2, 6)
                    .forEach(
                            at -> run.after(SECOND.multipliedBy(at), () -> client.call("gateway0", TO_STORE, TIMEOUT)));
            run.after(SECOND.multipliedBy(4), () -> run.restart("gateway0"));
            run.check(() -> {
                var store = run.service("store0", Relay.class);
                assertThat(store.senders).hasSize(3).allMatch(SimulatedNetwork::isClient);
                assertThat(store.senders.get(1)).isEqualTo(store.senders.get(0)).isNotEqualTo(store.senders.get(2));
            });
        });
    }

    @Test
    void callBackToTheSenderWorksOnlyBetweenPeers() {
        var request = new Msg.Relay("store0", new Msg.Call(true));
        Scenario<Msg> callsBack = run -> {
            var reply = run.client().call("gateway0", request, TIMEOUT);
            run.check(() -> assertThat(reply.outcome().orThrow()).isEqualTo(new Msg.Done()));
        };
        var everyone = Stream.concat(gateways.nodeIds().stream(), stores.nodeIds().stream())
                .toList();

        assertThatThrownBy(() -> simulation.nemesis().run(1, callsBack)).hasMessageContaining("can only reply");
        Simulation.of(gateways.peers(everyone))
                .with(stores.peers(everyone))
                .nemesis()
                .run(1, callsBack);
    }

    @Test
    void lastingOutageStrikesEachRoleThatAllowsIt() {
        Scenario<Msg> needsFirstStore = run -> {
            var client = run.client();
            run.requireService(node -> client.call(node, TO_STORE, TIMEOUT));
        };
        var twoGateways = gateways.nodes(2);

        assertThatThrownBy(() -> Simulation.of(twoGateways)
                        .with(stores)
                        .nemesis("kill", "partition")
                        .healMajorityFirst()
                        .sweep(1, 20, needsFirstStore))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContainingAll("store0 is", "store0 stayed faulty");
        Simulation.of(gateways).with(stores.nemesis()).healMajorityFirst().sweep(1, 10, needsFirstStore);
    }

    @Test
    void probeThatAGatewayAnswersDoesNotHideThatNothingWasServed() {
        Scenario<Msg> withoutStore = run -> {
            var client = run.client();
            run.inject(new Fault.Crash("store0"));
            run.after(SECOND, () -> client.call("gateway0", TO_STORE, TIMEOUT).whenDone(outcome -> {}));
            run.requireService(node -> client.call(node, new Msg.Call(false), TIMEOUT));
        };

        assertThatThrownBy(() -> simulation.faults(FaultPlan.NONE).sweep(1, 2, withoutStore))
                .hasMessageContaining("never-served");
    }

    @Test
    void latencyOfALinkLastsThroughAllPhases() {
        var far = Latency.constant(Duration.ofMillis(80));
        simulation
                .latency(Latency.constant(Duration.ZERO))
                .latency("gateway", "store0", far)
                .nemesis()
                .run(1, run -> {
                    var client = run.client();
                    var millis = new ArrayList<Long>();
                    run.whenSettled(() -> Stream.of("store1", "store0").forEach(store -> {
                        long from = run.nowNanos();
                        client.call("gateway2", new Msg.Relay(store, new Msg.Call(false)), TIMEOUT)
                                .whenOk(reply -> millis.add((run.nowNanos() - from) / 1_000_000));
                    }));
                    run.check(() -> assertThat(millis).containsExactly(0L, 160L));
                });

        assertThatThrownBy(() -> simulation.latency("gateway", "stores", far).run(1, run -> {}))
                .hasMessageContaining("stores is not one of the nodes");
    }

    @Test
    void invariantAcrossRolesSeesTheRunningNodesOfAll() {
        Predicate<Map<String, Relay>> atMostOneIsUsed = all ->
                all.values().stream().filter(node -> !node.senders.isEmpty()).count() <= 1;
        var invariants = Invariants.of(Relay.class)
                .together("in a role", atMostOneIsUsed)
                .acrossRoles("anywhere", atMostOneIsUsed);
        Consumer<Boolean> usesBoth = crashes -> simulation.run(1, run -> {
            var client = run.client();
            run.after(SECOND, () -> client.call("gateway0", new Msg.Call(false), TIMEOUT));
            run.after(
                    SECOND.multipliedBy(2),
                    () -> run.inject(crashes ? new Fault.Crash("gateway0") : new Fault.HealLinks()));
            run.after(SECOND.multipliedBy(3), () -> client.call("store0", new Msg.Call(false), TIMEOUT));
        });
        simulation.nemesis().invariants(invariants);

        usesBoth.accept(true);
        assertThatThrownBy(() -> usesBoth.accept(false)).hasMessageContaining("\"anywhere\"");
    }

    @Test
    void partitionCutsTheClientsAndServicesThatItNames() {
        var groups = List.of(List.of("n0", "n1", "n2"), List.of("c1"), List.of("db"));

        Simulation.<Msg, Void>of(Msg.class, Relay::new)
                .with("db", Msg.class, Relay::new)
                .with("mail", Msg.class, Relay::new)
                .faults(FaultPlan.NONE.with(Duration.ZERO, new Fault.Partition(groups)))
                .run(1, run -> {
                    var named = run.client();
                    var other = run.client();
                    run.after(SECOND, () -> {
                        var replies = List.of(
                                named.call("n0", new Msg.Call(false), TIMEOUT),
                                other.call("n0", new Msg.Relay("db", new Msg.Call(false)), TIMEOUT),
                                other.call("n0", new Msg.Relay("mail", new Msg.Call(false)), TIMEOUT));
                        run.check(() -> assertThat(replies)
                                .map(reply -> reply.outcome() instanceof Outcome.Ok)
                                .containsExactly(false, false, true));
                    });
                });
    }
}
