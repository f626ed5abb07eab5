package dev.gyre.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.Event;
import dev.gyre.core.Farewell;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Service;
import dev.gyre.core.storage.DurableLog;
import dev.gyre.testsupport.EveryCommit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RolesTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    sealed interface Shop {
        record Buy(long order) implements Shop {}

        record BuyOk() implements Shop {}
    }

    sealed interface Store {
        record Put(long order) implements Store {}

        record PutOk() implements Store {}
    }

    sealed interface Bank {
        record Charge(long order) implements Bank {}

        record ChargeOk() implements Bank {}
    }

    static final class Gateway implements Service<Shop, Void> {
        private final NodeContext<Shop, Void> node;

        Gateway(NodeContext<Shop, Void> node) {
            this.node = node;
        }

        @Override
        public void step(Event<Shop, Void> event, Network<Shop> network) {
            if (event instanceof Event.Received(var message) && message.payload() instanceof Shop.Buy(long order)) {
                node.networkFor(Store.class)
                        .rpc("store" + order % 3, new Store.Put(order), SECOND)
                        .then(stored -> {
                            stored.orThrow();
                            return node.networkFor(Bank.class).rpc("bank", new Bank.Charge(order), SECOND);
                        })
                        .whenDone(charged -> {
                            charged.orThrow();
                            network.reply(message, new Shop.BuyOk());
                        });
            }
        }
    }

    static class StoreNode implements Service<Store, Void> {
        final List<Long> orders = new ArrayList<>();
        final List<String> peers;
        private final DurableLog<Long> log;

        StoreNode(NodeContext<Store, Void> node) {
            peers = node.nodeIds();
            log = DurableLog.open(node.storage(), "orders", Long.class, orders::add);
        }

        @Override
        public void step(Event<Store, Void> event, Network<Store> network) {
            if (event instanceof Event.Received(var message) && message.payload() instanceof Store.Put(long order)) {
                orders.add(order);
                log.append(order).whenDone(durable -> network.reply(message, new Store.PutOk()));
            }
        }
    }

    static final class NewerStoreNode extends StoreNode {
        NewerStoreNode(NodeContext<Store, Void> node) {
            super(node);
        }
    }

    static final class BankStub implements Service<Bank, Void> {
        final List<Long> charges = new ArrayList<>();

        BankStub(NodeContext<Bank, Void> node) {}

        @Override
        public void step(Event<Bank, Void> event, Network<Bank> network) {
            if (event instanceof Event.Received(var message) && message.payload() instanceof Bank.Charge(long order)) {
                charges.add(order);
                network.reply(message, new Bank.ChargeOk());
            }
        }
    }

    private final SimulatedRole<Store, Void> stores =
            SimulatedRole.of("store", Store.class, StoreNode::new).nodes(3);
    private final SimulatedRole<Bank, Void> bank = SimulatedRole.stub("bank", Bank.class, BankStub::new);
    private final SimulatedRole<Shop, Void> gateways =
            SimulatedRole.of("gateway", Shop.class, Gateway::new).nodes(2);

    private void acknowledgedOrdersAreStoredAndChargedOnce(SimulationRun<Shop> run) {
        var client = run.client();
        var acknowledged = new TreeSet<Long>();
        long[] next = {0};
        run.every(Duration.ofMillis(200), () -> {
            long order = next[0]++;
            client.call(run.anyNode(), new Shop.Buy(order), Shop.BuyOk.class, SECOND)
                    .whenDone(outcome -> {
                        run.sometimes("an order fails", !(outcome instanceof Outcome.Ok));
                        if (outcome instanceof Outcome.Ok) {
                            acknowledged.add(order);
                        }
                    });
        });
        run.check(() -> {
            run.sometimes("an order succeeds", !acknowledged.isEmpty());
            assertThat(run.nodeIds(stores).stream().flatMap(id -> run.service(id, StoreNode.class).orders.stream()))
                    .containsAll(acknowledged);
            assertThat(run.service("bank", BankStub.class).charges)
                    .containsAll(acknowledged)
                    .doesNotHaveDuplicates();
        });
    }

    private SweepSummary sweep(Simulation<Shop, Void> simulation, int seeds) {
        var summaries = new ArrayList<SweepSummary>();
        simulation.onSummary(summaries::add).sweep(1, seeds, this::acknowledgedOrdersAreStoredAndChargedOnce);
        return summaries.getFirst();
    }

    @Test
    @EveryCommit
    void rolesServeTogetherUnderAllFaults() {
        var summary = sweep(Simulation.of(gateways).with(stores).with(bank), 60);

        assertThat(Stream.of("kill", "partition", "services", "clients", "restart", "loss", "hung-disk"))
                .allSatisfy(
                        fault -> assertThat(summary.effectsOf(fault)).as(fault).isPositive());
        assertThat(summary.findings()).isEmpty();
    }

    @Test
    void scenarioReadsTheStubOfItsRun() {
        var stores = SimulatedRole.of("store", Store.class, StoreNode::new).nodes(3);
        var bank = SimulatedRole.stub("bank", Bank.class, BankStub::new);
        var gateways = SimulatedRole.of("gateway", Shop.class, Gateway::new).nodes(2);
        var simulation = Simulation.of(gateways).with(stores).with(bank);
        Scenario<Shop> buysTwice = run -> {
            var client = run.client();
            gateways.nodeIds().forEach(gateway -> client.call(gateway, new Shop.Buy(7), SECOND));
            run.check(() ->
                    assertThat(run.service("bank", BankStub.class).charges).doesNotHaveDuplicates());
        };

        assertThatThrownBy(() -> simulation.nemesis().run(1, buysTwice)).hasMessageContaining("duplicate");
    }

    @Test
    void stubThatMayCrashLosesItsMemory() {
        var simulation = Simulation.of(gateways).with(stores).with(bank.nemesis("all"));

        assertThatThrownBy(() -> sweep(simulation, 60)).isInstanceOf(SimulationFailure.class);
    }

    @Test
    @EveryCommit
    void noFaultStrikesARoleThatAllowsNone() {
        var starts = new ArrayList<String>();
        var dropped = new ArrayList<String>();
        var calm = SimulatedRole.<Store, Void>of("store", Store.class, node -> {
                    starts.add(node.nodeId());
                    return new StoreNode(node);
                })
                .nemesis();

        Simulation.of(gateways)
                .with(calm)
                .with(bank)
                .nemesis("all", "-clients")
                .beforeEachRun(seed -> starts.clear())
                .sweep(1, 40, run -> {
                    acknowledgedOrdersAreStoredAndChargedOnce(run);
                    run.observe(new SimulatedNetwork.Observer() {
                        @Override
                        public void dropped(long number, Letter letter, String reason) {
                            if (letter.dest().startsWith("store")) {
                                dropped.add(reason);
                            }
                        }
                    });
                    run.check(() -> assertThat(starts).containsExactly("store0", "store1", "store2"));
                });

        // A gateway that is isolated loses its messages to all others.
        assertThat(dropped).allMatch(reason -> reason.startsWith("gateway"));
    }

    @Test
    @EveryCommit
    void faultsThatAreLeftOutNeverOccur() {
        var summary = sweep(Simulation.of(gateways).with(stores).with(bank).nemesis("all", "-kill", "-restart"), 40);

        assertThat(Stream.of("kill", "kill-process", "restart"))
                .map(summary::injectionsOf)
                .containsOnly(0L);
        assertThat(summary.injectionsOf("power")).isPositive();
    }

    @Test
    void faultCanBeLeftOutOnlyOfAGroupAndByAKnownName() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> stores.nemesis("-kill"))
                .withMessageContaining("begin with all");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> stores.nemesis("all", "-kil"))
                .withMessageContaining("\"kil\"");
    }

    @Test
    void nodesKnowTheirOwnRoleUnlessTheyHaveOtherPeers() {
        var everyone = List.of("gateway0", "gateway1", "store0", "store1", "store2");
        Simulation.of(gateways)
                .with(stores)
                .nemesis()
                .run(
                        1,
                        run -> assertThat(run.service("store1", StoreNode.class).peers)
                                .isEqualTo(stores.nodeIds()));
        Simulation.of(gateways)
                .with(stores.peers(everyone))
                .nemesis()
                .run(
                        1,
                        run -> assertThat(run.service("store1", StoreNode.class).peers)
                                .isEqualTo(everyone));

        assertThatThrownBy(() -> Simulation.of(gateways)
                        .with(stores.peers(List.of("store0")))
                        .run(1, run -> {}))
                .hasMessageContaining("the peers of the role store must include");
    }

    @Test
    void oneWayMessageToAnotherRoleIsRefusedAsOnARealNetwork() {
        var chatty = SimulatedRole.<Shop, Void>of("gateway", Shop.class, node -> {
            node.networkFor(Bank.class).send("bank", new Bank.Charge(1));
            return new Gateway(node);
        });

        assertThatThrownBy(() -> Simulation.of(chatty).with(bank).run(1, run -> {}))
                .hasMessageContaining("use rpc instead of send");
    }

    @Test
    void mistakesInRolesAreRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SimulatedRole.of("c", Store.class, StoreNode::new))
                .withMessageContaining("denote clients");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Simulation.of(gateways).with(stores).with(stores))
                .withMessageContaining("already has a role named store");
        assertThatThrownBy(() -> Simulation.of(gateways).run(1, run -> run.client(stores)))
                .hasMessageContaining("has no role named store");
        assertThatThrownBy(() -> Simulation.of(gateways).nodes(5)).hasMessageContaining("the role gateway");
    }

    @Test
    @EveryCommit
    void nemesisUpgradesARoleNodeByNodeOnItsDisks() {
        var simulation = Simulation.of(gateways)
                .with(stores.upgradesTo(Store.class, NewerStoreNode::new))
                .with(bank);

        simulation.sweep(1, 10, run -> {
            acknowledgedOrdersAreStoredAndChargedOnce(run);
            run.check(() -> run.sometimes(
                    "all are upgraded",
                    stores.nodeIds().stream()
                            .allMatch(id -> run.service(id, StoreNode.class) instanceof NewerStoreNode)));
        });
    }

    @Test
    @EveryCommit
    void roleThatLeavesOutTheUpgradeKeepsItsVersion() {
        var kept = stores.upgradesTo(Store.class, NewerStoreNode::new).nemesis("all", "-upgrade");

        assertThat(sweep(Simulation.of(gateways).with(kept).with(bank), 10).injectionsOf("upgrade"))
                .isZero();
    }

    @Test
    void reportShowsAFaultThatFollowsTheLastReply() {
        var hasty = SimulatedRole.<Shop, Void>of("gateway", Shop.class, node -> (event, network) -> {
            if (event instanceof Event.Received(var message)) {
                network.reply(message, new Shop.BuyOk());
                node.timers()
                        .delay(SECOND)
                        .whenDone(later -> node.networkFor(Bank.class).rpc("bank", new Bank.Charge(1), SECOND));
            }
        });
        var crash = FaultPlan.NONE.with(Duration.ofMillis(500), new Fault.Crash("gateway0"));

        assertThatThrownBy(() -> Simulation.of(hasty.nodes(1))
                        .with(bank)
                        .faults(crash)
                        .seeds(List.of(1L))
                        .test(run -> {
                            run.client().call("gateway0", new Shop.Buy(1), SECOND);
                            run.check(() -> assertThat(run.service("bank", BankStub.class).charges)
                                    .hasSize(1));
                        }))
                .hasMessageContaining("fault: Crash");
    }

    /** A service whose farewell takes the given time, and which records its life. */
    private static SimulatedRole<Store, Void> leaving(Duration farewell, List<String> life) {
        return SimulatedRole.<Store, Void>of("store", Store.class, node -> {
                    life.add("start");
                    node.beforeEnd(new Farewell() {
                        @Override
                        public Promise<?> begin(boolean isReceiving) {
                            life.add("farewell");
                            return node.timers().delay(farewell);
                        }

                        @Override
                        public Duration farewellTimeout() {
                            return Duration.ofMinutes(1);
                        }
                    });
                    return (event, network) -> life.add(event.getClass().getSimpleName());
                })
                .nodes(1);
    }

    @Test
    void gracefulRestartRunsTheFarewellAndEndsTheInput() {
        var life = new ArrayList<String>();

        Simulation.of(leaving(Duration.ofSeconds(5), life))
                .nemesis()
                .run(1, run -> run.after(SECOND, () -> run.restart("store0")));

        assertThat(life).containsExactly("start", "farewell", "EndOfInput", "start");
    }

    @Test
    void nodeThatDoesNotFinishItsShutdownIsKilled() {
        var life = new ArrayList<String>();

        Simulation.of(leaving(Duration.ofSeconds(50), life))
                .nemesis()
                .run(1, run -> run.after(SECOND, () -> run.restart("store0")));

        assertThat(life).containsExactly("start", "farewell", "start");
    }

    @Test
    void plainClientIsCutOffOnlyIfTheTestNamesTheFault() {
        var outcomes = new ArrayList<Boolean>();
        Scenario<Bank> charges = run -> {
            var client = run.client();
            run.every(
                    SECOND,
                    () -> client.call("n0", new Bank.Charge(1), Duration.ofMinutes(1))
                            .whenDone(outcome -> outcomes.add(outcome instanceof Outcome.Ok)));
        };
        var simulation = Simulation.<Bank, Void>of(Bank.class, BankStub::new).chaos(Duration.ofSeconds(20));

        simulation.nemesis("without-crashes").sweep(1, 20, charges);
        assertThat(outcomes).containsOnly(true);

        simulation.nemesis("clients").sweep(1, 20, charges);
        assertThat(Collections.frequency(outcomes, false)).isPositive();
    }

    @Test
    void invariantComparesOnlyTheNodesOfOneRole() {
        var archive = SimulatedRole.of("archive", Store.class, StoreNode::new).nodes(2);
        var sameFirstPeer = Invariants.of(StoreNode.class).agreeOnPrefix("peers", node -> node.peers);
        var summaries = new ArrayList<SweepSummary>();

        Simulation.of(gateways)
                .with(stores)
                .with(archive)
                .invariants(sameFirstPeer)
                .onSummary(summaries::add)
                .sweep(1, 2, run -> {});

        assertThat(summaries.getFirst().evaluationsOf("peers")).isGreaterThanOrEqualTo(10);
    }
}
