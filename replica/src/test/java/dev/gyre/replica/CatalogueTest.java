package dev.gyre.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.admin.GroupRequest;
import dev.gyre.raft.catalogue.Catalogue;
import dev.gyre.raft.catalogue.CatalogueRequest;
import dev.gyre.raft.catalogue.GroupRecord;
import dev.gyre.raft.replicated.Admin;
import dev.gyre.replica.wire.Wire;
import dev.gyre.testsupport.EveryCommit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The catalogue of groups, in simulations with scripted faults. */
@EveryCommit
class CatalogueTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration A_WHILE = Duration.ofSeconds(4);
    private static final CatalogueRequest DONE = new CatalogueRequest.Done(true);
    private static final Fault ISOLATION = new Fault.Partition(List.of(List.of("n1"), List.of("n0", "n2")));

    private Tenants tenants = new Tenants();

    private void run(Consumer<Script> scenario) {
        Script.run(1, Simulation.of(ReplicaProtocol.class, tenants::start).compareReplicas(false), script -> {
            script.pause(A_WHILE);
            scenario.accept(script);
        });
    }

    private static Supplier<Promise<CatalogueRequest>> ask(Script script, CatalogueRequest request) {
        var client = script.simulation().client(CatalogueRequest.class);
        return () -> client.call("n1", request, TIMEOUT);
    }

    private static Supplier<Promise<CatalogueRequest>> create(Script script, String name, String... founders) {
        return ask(script, new CatalogueRequest.Create(name, Tenants.KIND, List.of(founders)));
    }

    private static void put(Script script, String group, String value, Optional<String> previous) {
        var client = script.client(group, Registry.SPEC);
        script.expect(() -> client.submit(new Registry.Put("key", value)), previous);
    }

    private static void expectGroups(Script script, String... names) {
        script.get(
                ask(script, new CatalogueRequest.ListGroups("")),
                reply -> assertThat(((CatalogueRequest.Listing) reply).groups())
                        .map(GroupRecord::name)
                        .containsExactly(names));
    }

    private static void change(Script script, String group, Admin request) {
        var client = script.simulation().client(GroupRequest.class);
        script.get(() -> client.call("n1", new GroupRequest.ForGroup(group, request), TIMEOUT), reply -> {});
    }

    @Test
    void groupIsCreatedOnceAndStartsAgainByItself() {
        run(script -> {
            script.expect(create(script, "a"), DONE);
            put(script, "a", "1", Optional.empty());
            script.restartAll();
            script.expect(create(script, "a"), new CatalogueRequest.Done(false));
            put(script, "a", "2", Optional.of("1"));
            script.then(() -> assertThat(Script.NODES)
                    .allSatisfy(id -> assertThat(tenants.node(id).findings()).isEmpty()));
        });
    }

    @Test
    void invalidRequestsCreateNothing() {
        tenants = new Tenants("added");
        run(script -> {
            script.expectError(create(script, "added"), "[group-exists]");
            script.expectError(create(script, "a", "n1", "n7"), "[not-a-member]", "n7");
            script.expectError(create(script, "../a"), "../a");
            script.expectError(ask(script, new CatalogueRequest.Drop("raft")), "raft");
            script.expectError(ask(script, new CatalogueRequest.Drop(Catalogue.GROUP)), Catalogue.GROUP);
            script.expectError(
                    ask(script, new CatalogueRequest.Create("a", "tennant", List.of())),
                    "[group-not-hosted]",
                    "tennant");
            expectGroups(script, "added");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"added", "created"})
    void groupWhoseLogsAreAllLostIsNotFoundedAgain(String name) {
        tenants = new Tenants("added");
        run(script -> {
            script.expect(create(script, "created"), DONE);
            put(script, name, "1", Optional.empty());
            script.then(() -> Script.NODES.forEach(id -> tenants.wipe(id, name + ".")));
            script.restartAll();
            script.pause(A_WHILE);
            script.then(() -> {
                assertThat(tenants.numbersOf(name)).hasSize(1);
                assertThat(tenants.node("n0").findings()).anyMatch(problem -> problem.is(RaftProblem.FOUNDING_BLOCKED));
            });
            script.expect(ask(script, new CatalogueRequest.Drop(name)), DONE);
            script.expect(create(script, name), DONE);
            put(script, name, "2", Optional.empty());
        });
    }

    @Test
    void newGroupDoesNotServeUntilItsFoundingIsRecorded() {
        run(script -> {
            var simulation = script.simulation();

            var request = create(script, "a", "n1");
            var isCut = new AtomicBoolean();
            script.then(() -> {
                var unused = request.get();
                simulation.every(Duration.ofMillis(1), () -> {
                    if (!isCut.get() && tenants.storedAt("n1").contains("a")) {
                        isCut.set(true);
                        simulation.inject(ISOLATION);
                    }
                });
            });
            script.pause(Duration.ofSeconds(2));
            script.then(() -> {
                assertThat(tenants.replica("a", "n1").raft().status().core().commitIndex())
                        .isPositive();
                assertThat(tenants.numbersOf("a")).isEmpty();
            });
            script.inject(new Fault.HealPartition());
            put(script, "a", "1", Optional.empty());
        });
    }

    @Test
    void addedGroupDoesNotServeAfterARestartUntilItsFoundingIsRecorded() {
        run(script -> {
            var isCut = new AtomicBoolean();
            script.then(() -> {
                tenants.addFoundedBy("a", "n1");
                script.simulation().every(Duration.ofMillis(1), () -> {
                    if (!isCut.get() && tenants.storedAt("n1").contains("a")) {
                        isCut.set(true);
                        script.simulation().inject(ISOLATION);
                    }
                });
            });
            script.restart("n1");
            script.restart("n1");
            script.then(() -> {
                assertThat(tenants.replica("a", "n1").raft().status().core().commitIndex())
                        .isPositive();
                assertThat(tenants.numbersOf("a")).isEmpty();
            });
            script.inject(new Fault.HealPartition());
            put(script, "a", "1", Optional.empty());

            script.inject(ISOLATION);
            script.restart("n1");
            put(script, "a", "2", Optional.of("1"));
        });
    }

    @Test
    void wipedFounderDoesNotFoundItsAddedGroupAgain() {
        tenants.addFoundedBy("a", "n1");
        run(script -> {
            put(script, "a", "1", Optional.empty());
            script.then(() -> tenants.replaceDisk("n1"));
            script.inject(ISOLATION);
            script.restart("n1");
            script.inject(new Fault.HealPartition());
            script.pause(A_WHILE);
            script.then(() -> assertThat(tenants.replica("a", "n1")
                            .raft()
                            .status()
                            .core()
                            .last()
                            .index())
                    .isZero());
        });
    }

    @Test
    void clientsOfADroppedGroupAreRefusedUntilItIsCreatedAgain() {
        run(script -> {
            var client = script.client("a", Registry.SPEC);
            var watch = new Promise<Long>();
            var states = new ArrayList<SessionState>();
            client.onSessionState((state, session) -> states.add(state));
            script.then(() -> client.watch("", 0, event -> true).whenDone(watch::complete));
            script.pause(A_WHILE);
            script.expect(create(script, "a"), DONE);
            script.expect(() -> client.submit(new Registry.Claim("key")), Optional.empty());
            script.then(() -> assertThat(watch.isDone()).isFalse());

            script.expect(ask(script, new CatalogueRequest.Drop("a")), DONE);
            script.pause(Duration.ofSeconds(6));
            script.then(() -> assertThat(watch.isDone()).isTrue());
            script.expectError(() -> watch, "[group-dropped]");
            script.expectError(() -> client.submit(new Registry.Claim("key")), "[group-dropped]");
            script.then(() -> assertThat(states).containsExactly(SessionState.CONNECTED, SessionState.LOST));
            script.restartAll();
            script.expectError(() -> client.query(new Registry.Get("key")), "[group-dropped]");

            script.inject(new Fault.Partition(List.of(List.of("n0"), List.of("n1", "n2"))));
            script.expect(create(script, "a"), DONE);
            var raw = script.rawClient();
            script.expectError(() -> raw.call("n0", new Wire.Open("a"), TIMEOUT), "[unknown-group]");
            script.expect(() -> client.submit(new Registry.Put("key", "new")), Optional.empty());
        });
    }

    @Test
    void wipedNodeGetsItsGroupsBack() {
        run(script -> {
            script.expect(create(script, "a"), DONE);
            put(script, "a", "1", Optional.empty());
            script.then(() -> tenants.wipe("n0", ""));
            script.restart("n0");
            script.pause(A_WHILE);
            script.inject(new Fault.Crash("n2"));
            put(script, "a", "2", Optional.of("1"));
            script.expect(create(script, "b"), DONE);
        });
    }

    @Test
    void nameOfADroppedGroupIsFreeWhenTheLastNodeHasDeletedIt() {
        run(script -> {
            script.expect(create(script, "a"), DONE);
            put(script, "a", "old", Optional.empty());
            script.inject(new Fault.Crash("n2"));
            script.expect(ask(script, new CatalogueRequest.Drop("a")), DONE);
            script.expectError(create(script, "a"), "[group-being-deleted]", "n2");
            script.inject(new Fault.Restart("n2"));
            script.then(() ->
                    assertThat(Script.NODES).allMatch(id -> tenants.storedAt(id).isEmpty()));
            script.expect(create(script, "a"), DONE);
            put(script, "a", "new", Optional.empty());
            script.restartAll(); // replays the drop
            put(script, "a", "newer", Optional.of("new"));
        });
    }

    @Test
    void removedNodeNeitherFoundsGroupsNorKeepsTheirNames() {
        run(script -> {
            script.expect(create(script, "a"), DONE);
            script.inject(new Fault.Crash("n0"));
            script.expect(ask(script, new CatalogueRequest.Drop("a")), DONE);
            change(script, "", new Admin.RemoveMember("n0"));
            script.pause(A_WHILE);
            change(script, "", new Admin.RemoveMember("n2"));
            script.inject(new Fault.Crash("n2"));
            script.expect(create(script, "a"), DONE);
            script.then(() -> assertThat(tenants.votersOf("a", "n1")).containsExactly("n1"));
        });
    }

    @Test
    void nodeStartsAGroupWhenItBecomesAMember() {
        run(script -> {
            script.expect(create(script, "a", "n1"), DONE);
            script.pause(A_WHILE);
            script.then(() -> assertThat(tenants.storedAt("n2")).isEmpty());
            change(script, "a", new Admin.AddMember("n2", Optional.empty()));
            script.then(() -> assertThat(tenants.votersOf("a", "n2")).containsExactly("n1", "n2"));
        });
    }

    @Test
    void restoreOfTheMainGroupKeepsYoungerGroups() {
        var backups = new ArrayList<byte[]>();
        run(script -> {
            script.get(script.operator("")::backup, backups::add);
            script.expect(create(script, "a"), DONE);
            script.get(() -> script.operator("").restore(backups.getFirst()), done -> {});
            script.restartAll();
            expectGroups(script, "a");
        });
    }

    @Test
    void groupsAreCreatedAndDroppedWhileTheMainMachineIsHalted() {
        var nodes = new ArrayList<ReplicaService<?, ?, ?>>();
        ServiceFactory<ReplicaProtocol, Runnable> factory = node -> {
            var rejected = nodes.size() < 3 ? "" : "bad";
            var main = new ReplicaService<>(
                    node,
                    ReplicaSpec.of(Registry.class, () -> Registry.rejecting(rejected))
                            .withRollback(true));
            if (!rejected.isEmpty()) {
                main.hostGroups(Tenants.KIND, Registry.SPEC, (name, replica) -> {});
            }
            return Script.kept(main, nodes);
        };
        Script.runThrowing(
                1,
                Simulation.of(ReplicaProtocol.class, factory)
                        .earlySnapshots(false)
                        .compareReplicas(false),
                script -> {
                    put(script, "", "bad", Optional.empty());
                    script.restartAll();
                    script.expect(create(script, "a"), DONE);
                    put(script, "a", "1", Optional.empty());
                    script.expect(ask(script, new CatalogueRequest.Drop("a")), DONE);
                    script.then(() -> assertThat(nodes.getLast().findings())
                            .anyMatch(problem -> problem.is(RaftProblem.MACHINE_HALTED)));
                });
    }

    @Test
    void groupThatCannotStartIsReportedAndSparesItsNode() {
        var nodes = new TreeMap<String, ReplicaService<?, ?, ?>>();
        ServiceFactory<ReplicaProtocol, Runnable> factory = node -> {
            var main = new ReplicaService<>(node, Registry.SPEC);
            if (!node.nodeId().equals("n0")) {
                main.hostGroups(
                        Tenants.KIND,
                        name -> {
                            if (name.equals("broken") && node.nodeId().equals("n2")) {
                                throw new IllegalStateException("no database");
                            }
                            return Registry.SPEC;
                        },
                        (name, replica) -> {});
            }
            nodes.put(node.nodeId(), main);
            return main;
        };
        Script.run(1, factory, script -> {
            script.pause(A_WHILE);
            script.call(create(script, "broken"), outcome -> assertThat(outcome).isInstanceOf(Outcome.Unknown.class));
            script.expect(create(script, "a"), DONE);
            script.then(() -> nodes.forEach((id, node) -> assertThat(
                            node.findings().stream().anyMatch(problem -> problem.is(RaftProblem.GROUP_NOT_HOSTED)))
                    .isEqualTo(!id.equals("n1"))));
            script.expect(create(script, "b", "n1"), DONE);
            script.expectError(
                    () -> script.operator("b").call("n1", new Admin.AddMember("n0", Optional.empty())),
                    "[group-not-hosted]",
                    "n0",
                    Tenants.KIND);
        });
    }

    @Test
    void clusterWithoutFurtherGroupsHasNoCatalogue() {
        var nodes = new ArrayList<ReplicaService<?, ?, ?>>();
        Script.run(1, node -> Script.kept(new ReplicaService<>(node, Registry.SPEC), nodes), script -> {
            script.pause(A_WHILE);
            expectGroups(script);
            script.pause(A_WHILE);
            script.then(() -> assertThat(nodes)
                    .flatMap(node -> node.node().storage().list())
                    .isNotEmpty()
                    .noneMatch(file -> file.startsWith(Catalogue.GROUP)));
        });
    }
}
