package dev.gyre.raft.replicated;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.core.json.JsonRecords;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.SimulatedClient;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.core.Compaction;
import dev.gyre.raft.core.Limits;
import dev.gyre.raft.core.RaftSettings;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests the admin protocol and the state quota, on a service that has no code for either. */
class AdminTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final List<String> NODES = List.of("n0", "n1", "n2");

    /** A state large enough to span several entries and several snapshots with the settings below. */
    private static final SortedMap<String, String> BACKED_UP = values(200);

    private static final byte[] BACKUP = JsonRecords.of(Store.class).encode(new Store(BACKED_UP));

    sealed interface Msg {
        record Put(String key, String value) implements Msg {}

        record Remove(String key) implements Msg {}

        /** A message whose name could collide with one of the admin protocol. */
        record Status() implements Msg {}

        record Values(SortedMap<String, String> values) implements Msg {}

        record Done() implements Msg {}
    }

    record Store(SortedMap<String, String> values) implements StateMachine<Msg> {
        @Override
        public boolean isRead(Msg request) {
            return request instanceof Msg.Status;
        }

        @Override
        public Msg serve(Msg request) {
            switch (request) {
                case Msg.Put(var key, var value) -> values.put(key, value);
                case Msg.Remove(var key) -> values.remove(key);
                default -> {
                    return new Msg.Values(new TreeMap<>(values));
                }
            }
            return new Msg.Done();
        }
    }

    private static SortedMap<String, String> values(int count) {
        var values = new TreeMap<String, String>();
        for (int i = 0; i < count; i++) {
            values.put("key" + i, "the value of key " + i);
        }
        return values;
    }

    private static Service<Msg, RaftEvent<Command<Msg>>> replica(NodeContext<Msg, RaftEvent<Command<Msg>>> node) {
        var settings = new RaftSettings(
                RaftSettings.defaults().timing(),
                new Limits(1024, 4096, 64, 1 << 20, 1 << 20, 1000),
                new Compaction(1024, 0, 2048),
                OptionalDouble.empty());
        return new ReplicatedNode<>(node, Msg.class, Store.class, new Store(new TreeMap<>()), settings);
    }

    private static Simulation<Msg, RaftEvent<Command<Msg>>> calm() {
        return Simulation.of(Msg.class, AdminTest::replica)
                .nodes(3)
                .faults(FaultPlan.NONE)
                .chaos(Duration.ofMinutes(3));
    }

    private static void run(Simulation<Msg, ?> simulation, Consumer<Operator> script) {
        simulation.sweep(1, 1, run -> {
            var operator = new Operator(run);
            script.accept(operator);
            operator.next();
        });
    }

    /** Runs the steps of a test one after the other. */
    private static final class Operator {
        final SimulationRun<Msg> run;
        final SimulatedClient<Msg> client;
        final SimulatedClient<Admin> admin;
        final SimulatedClient<Maintenance> maintenance;
        final ArrayDeque<Supplier<Promise<?>>> steps = new ArrayDeque<>();
        boolean isFinished;
        long restore;
        String leader = "";

        Operator(SimulationRun<Msg> run) {
            this.run = run;
            client = run.client();
            admin = run.client(Admin.class);
            maintenance = run.client(Maintenance.class);
            run.check(() -> assertThat(isFinished).as("all steps have run").isTrue());
            pause(Duration.ofSeconds(2));
        }

        void next() {
            var step = steps.poll();
            if (step == null) {
                isFinished = true;
                run.finish();
            } else {
                step.get().whenDone(outcome -> next());
            }
        }

        <T> void step(Supplier<Promise<T>> call, Consumer<Outcome<T>> check) {
            steps.add(() -> {
                var promise = call.get();
                promise.whenDone(check);
                return promise;
            });
        }

        void pause(Duration time) {
            steps.add(() -> after(run, time));
        }

        void inject(Fault fault) {
            steps.add(() -> {
                run.inject(fault);
                return after(run, Duration.ofMillis(1));
            });
        }

        void put(String node, String key, String value) {
            step(() -> client.call(node, new Msg.Put(key, value), TIMEOUT), Outcome::orThrow);
        }

        void expectEverywhere(Map<String, String> values) {
            NODES.forEach(node -> step(
                    () -> client.call(node, new Msg.Status(), TIMEOUT),
                    reply -> assertThat(((Msg.Values) reply.orThrow()).values()).isEqualTo(values)));
        }

        void ask(String node, Supplier<Admin> request, Consumer<Outcome<Admin>> check) {
            step(() -> admin.call(node, request.get(), TIMEOUT), check);
        }

        void status(String node, Consumer<Admin.StatusOk> check) {
            ask(node, Admin.Status::new, reply -> check.accept((Admin.StatusOk) reply.orThrow()));
        }

        void maintain(String node, Maintenance request, Consumer<Outcome<Maintenance>> check) {
            step(() -> maintenance.call(node, request, TIMEOUT), check);
        }

        void expectLiveness(String node, List<String> live, List<String> silent, boolean isDraining) {
            maintain(
                    node,
                    new Maintenance.Liveness(),
                    reply -> assertThat(reply.orThrow())
                            .isEqualTo(new Maintenance.LivenessOk(node, live, silent, isDraining)));
        }

        void lead(String node) {
            status(node, status -> leader = status.leader().orElseThrow());
            steps.add(() -> leader.equals(node)
                    ? after(run, Duration.ofMillis(1))
                    : admin.call(leader, new Admin.Transfer(node), TIMEOUT));
            pause(Duration.ofSeconds(1));
        }

        void begin(String node, byte[] state) {
            ask(node, () -> beginOf(state), reply -> restore = ((Admin.RestoreProgress) reply.orThrow()).restore());
        }

        void upload(String node, byte[] state, int from, int to) {
            for (int offset = from; offset < to; offset += 500) {
                int start = offset;
                var bytes = Arrays.copyOfRange(state, start, Math.min(to, start + 500));
                ask(node, () -> new Admin.RestorePart(restore, start, bytes), Outcome::orThrow);
            }
        }

        void commit(String node, Consumer<Outcome<Admin>> check) {
            ask(node, () -> new Admin.RestoreCommit(restore), check);
        }
    }

    private static Promise<Boolean> after(SimulationRun<Msg> run, Duration time) {
        var promise = new Promise<Boolean>();
        run.after(time, () -> promise.complete(new Outcome.Ok<>(true)));
        return promise;
    }

    private static Admin beginOf(byte[] state) {
        var digest = Outcome.attempt(() -> MessageDigest.getInstance("SHA-256").digest(state));
        return new Admin.RestoreBegin(state.length, HexFormat.of().formatHex(digest.orThrow()));
    }

    private static <T> Consumer<Outcome<T>> refused(ErrorCode code, String... parts) {
        return outcome -> {
            assertThat(outcome).isInstanceOf(Outcome.Failed.class);
            RpcError error = ((Outcome.Failed<T>) outcome).error();
            assertThat(error.problem()).asString().contains(parts);
            assertThat(error.code()).isEqualTo(code);
        };
    }

    @Test
    void followerForwardsTransfersAndChangesEvenThoseThatRemoveItOrTheLeader() {
        run(calm().nodes(4), operator -> {
            operator.lead("n0");
            operator.ask(
                    "n1",
                    () -> new Admin.Transfer("n2"),
                    reply -> assertThat(reply.orThrow()).isEqualTo(new Admin.TransferOk("n2")));
            operator.pause(Duration.ofSeconds(1));
            operator.ask(
                    "n1",
                    () -> new Admin.RemoveMember("n1"),
                    reply -> assertThat(reply.orThrow()).isEqualTo(new Admin.MembersOk(List.of("n0", "n2", "n3"))));
            operator.ask(
                    "n0",
                    () -> new Admin.RemoveMember("n2"),
                    reply -> assertThat(reply.orThrow()).isEqualTo(new Admin.MembersOk(List.of("n0", "n3"))));
            operator.pause(Duration.ofSeconds(2));
            operator.status("n3", status -> {
                assertThat(status.voters()).containsExactly("n0", "n3");
                assertThat(status.leader()).isPresent();
                assertThat(status.appliedIndex()).isPositive();
            });
        });
    }

    @Test
    void transferToTheLeaderSucceedsAtAnyMember() {
        run(calm(), operator -> {
            operator.lead("n0");
            operator.pause(Duration.ofSeconds(1));
            NODES.forEach(node -> operator.ask(
                    node,
                    () -> new Admin.Transfer("n0"),
                    reply -> assertThat(reply.orThrow()).isEqualTo(new Admin.TransferOk("n0"))));
        });
    }

    @Test
    void drainedNodeLeadsNothingUntilItIsUndrained() {
        run(calm(), operator -> {
            operator.lead("n0");
            operator.maintain("n1", new Maintenance.Drain("n0"), Outcome::orThrow);
            operator.status("n0", status -> assertThat(status.role()).isEqualTo("follower"));
            operator.pause(Duration.ofSeconds(1));
            operator.expectLiveness("n0", NODES, List.of(), true);
            operator.ask(
                    "n1",
                    () -> new Admin.Transfer("n0"),
                    reply -> assertThat(reply).isNotInstanceOf(Outcome.Ok.class));

            operator.maintain("n2", new Maintenance.Undrain("n0"), Outcome::orThrow);
            operator.pause(Duration.ofSeconds(1));
            operator.lead("n0");
            operator.status("n0", status -> assertThat(status.role()).isEqualTo("leader"));
        });
    }

    @Test
    void drainWithoutASuccessorFailsAndIsUndone() {
        run(calm(), operator -> {
            operator.lead("n0");
            operator.maintain("n0", new Maintenance.Drain("n1"), Outcome::orThrow);
            operator.inject(new Fault.Pause("n2"));
            operator.pause(Duration.ofSeconds(1));
            operator.maintain("n1", new Maintenance.Drain("n0"), refused(ErrorCode.TEMPORARILY_UNAVAILABLE, "n0"));
            operator.expectLiveness("n0", List.of("n0", "n1"), List.of("n2"), false);
            operator.expectLiveness("n1", List.of("n0", "n1"), List.of("n2"), true);
        });
    }

    @Test
    @Sweep
    @EveryCommit
    void snapshotsAndBackupsThatOverlapWithWritesAreConsistentUnderFaults() {
        var seeds = Seeds.of(1, 10);
        var backups = new AtomicInteger();
        // The simulator compares each restored snapshot with the state at its index, and loses some background work.
        calm().nemesis("all").chaos(Duration.ofSeconds(3)).sweep(seeds.first(), seeds.count(), run -> {
            var client = run.client();
            var admin = run.client(Admin.class);
            var written = new AtomicInteger();
            var acknowledged = new TreeSet<String>();
            run.every(Duration.ofMillis(100), () -> {
                for (int i = 0; i < 4; i++) {
                    var key = "key" + written.incrementAndGet();
                    client.call(run.anyNode(), new Msg.Put(key, "x"), TIMEOUT).whenDone(outcome -> {
                        if (outcome instanceof Outcome.Ok) {
                            acknowledged.add(key);
                        }
                    });
                }
                var before = List.copyOf(acknowledged);
                admin.call(run.anyNode(), new Admin.Backup(0, 0), TIMEOUT).whenDone(outcome -> {
                    if (outcome instanceof Outcome.Ok<Admin>(Admin.BackupOk backup)) {
                        backups.incrementAndGet();
                        var copy = JsonRecords.of(Store.class).decode(backup.bytes());
                        assertThat(copy.values().keySet()).containsAll(before);
                    }
                });
            });
        });
        if (seeds.count() >= 5) {
            assertThat(backups).hasValueGreaterThan(2 * seeds.count());
        }
    }

    @Test
    void forwardedRequestEndsSoonWhenTheLeaderIsLost() {
        run(calm().nodes(4), operator -> {
            operator.lead("n0");
            operator.ask("n0", () -> new Admin.RemoveMember("n3"), Outcome::orThrow);
            operator.inject(new Fault.Pause("n3"));
            operator.steps.add(() -> {
                operator.run.after(Duration.ofSeconds(1), () -> operator.run.inject(new Fault.Pause("n0")));
                return after(operator.run, Duration.ofMillis(1));
            });
            operator.ask(
                    "n1",
                    () -> new Admin.AddMember("n3", Optional.empty()),
                    reply -> assertThat(reply.toString()).contains("Unknown", "n1 lost its leader n0"));
        });
    }

    @Test
    void changeThatOutlastsItsLeaderHasAnUnknownOutcomeAndIsFinishedByTheNext() {
        run(calm(), operator -> {
            beginToAddPausedNode(operator, outcome -> assertThat(outcome).isInstanceOf(Outcome.Unknown.class));
            operator.inject(new Fault.Pause("n1"));
            operator.pause(Duration.ofSeconds(2));
            operator.inject(new Fault.Resume("n1"));
            operator.pause(Duration.ofSeconds(2));
            operator.inject(new Fault.Resume("n2"));
            operator.pause(Duration.ofSeconds(2));
            operator.status("n1", status -> assertThat(status.voters()).isEqualTo(NODES));
        });
    }

    @Test
    void changeIsRolledBackAtItsOriginalDeadlineAlthoughAllNodesRestart() {
        run(calm(), operator -> {
            beginToAddPausedNode(operator, outcome -> {});
            operator.pause(Duration.ofSeconds(40));
            List.of("n0", "n1").forEach(node -> operator.inject(new Fault.Crash(node)));
            List.of("n0", "n1").forEach(node -> operator.inject(new Fault.Restart(node)));
            operator.pause(Duration.ofSeconds(15));
            operator.status("n1", status -> assertThat(status.members()).hasSize(3));
            operator.pause(Duration.ofSeconds(7));
            operator.status("n1", status -> assertThat(status.members()).hasSize(2));
        });
    }

    @Test
    void removingTheNewcomerCancelsItsAddition() {
        run(calm(), operator -> {
            beginToAddPausedNode(operator, refused(ErrorCode.ABORT, "[group-change-aborted]", "n2"));
            operator.pause(Duration.ofSeconds(1));
            operator.status(
                    "n0",
                    status -> assertThat(status.problems())
                            .singleElement()
                            .asString()
                            .contains("n2"));
            operator.ask("n1", () -> new Admin.RemoveMember("n2"), Outcome::orThrow);
            operator.status("n0", status -> assertThat(status.members()).hasSize(2));
        });
    }

    @Test
    void repeatedAdditionWaitsForTheSameChange() {
        run(calm(), operator -> {
            beginToAddPausedNode(operator, Outcome::orThrow);
            operator.steps.add(() -> {
                operator.run.after(Duration.ofSeconds(1), () -> operator.run.inject(new Fault.Resume("n2")));
                return after(operator.run, Duration.ofMillis(1));
            });
            operator.ask("n0", () -> new Admin.AddMember("n2", Optional.empty()), Outcome::orThrow);
        });
    }

    @Test
    void thirdBackupWaitsInsteadOfAbortingTheFirst() {
        var large = Simulation.<Msg, RaftEvent<Command<Msg>>>of(
                        Msg.class,
                        node -> new ReplicatedNode<>(
                                node,
                                Msg.class,
                                Store.class,
                                new Store(new TreeMap<>(Map.of("a", "x".repeat(1 << 20))))))
                .faults(FaultPlan.NONE)
                .earlySnapshots(false)
                .compareReplicas(false)
                .chaos(Duration.ofMinutes(1));
        run(large, operator -> {
            var ids = new ArrayList<Long>();
            Consumer<Outcome<Admin>> record = reply -> ids.add(((Admin.BackupOk) reply.orThrow()).backup());
            operator.ask("n0", () -> new Admin.Backup(0, 0), record);
            operator.ask("n0", () -> new Admin.Backup(0, 0), record);
            operator.ask(
                    "n0", () -> new Admin.Backup(0, 0), refused(ErrorCode.TEMPORARILY_UNAVAILABLE, "[group-busy]"));
            operator.ask("n0", () -> new Admin.Backup(ids.getFirst(), 1 << 20), Outcome::orThrow);
            operator.ask("n0", () -> new Admin.Backup(0, 0), record);
            operator.pause(Duration.ofSeconds(6)); // both clients have given up
            operator.ask("n0", () -> new Admin.Backup(0, 0), record);
        });
    }

    @Test
    void idOfAClientCannotBeAdded() {
        run(calm(), operator -> {
            operator.lead("n0");
            operator.ask(
                    "n0",
                    () -> new Admin.AddMember("c1", Optional.empty()),
                    refused(ErrorCode.MALFORMED_REQUEST, "reserved for clients"));
        });
    }

    /** Removes n2, pauses it, and asks the leader n0 to add it again, without waiting for the answer. */
    private static void beginToAddPausedNode(Operator operator, Consumer<Outcome<Admin>> check) {
        operator.lead("n0");
        operator.ask("n0", () -> new Admin.RemoveMember("n2"), Outcome::orThrow);
        operator.inject(new Fault.Pause("n2"));
        operator.pause(Duration.ofMillis(500)); // a late acknowledgement would show n2 as caught up
        operator.steps.add(() -> {
            operator.admin
                    .call("n0", new Admin.AddMember("n2", Optional.empty()), TIMEOUT)
                    .whenDone(check);
            return after(operator.run, Duration.ofMillis(300));
        });
    }

    @Test
    void restoreContinuesAtAnotherMemberAfterAllHaveRestartedFromSnapshots() {
        run(calm(), operator -> {
            operator.put("n0", "before", "x");
            operator.begin("n0", BACKUP);
            operator.upload("n0", BACKUP, 0, 4000);
            operator.expectEverywhere(Map.of("before", "x"));
            operator.status("n1", status -> assertThat(status.snapshotIndex()).isGreaterThan(operator.restore));
            NODES.forEach(node -> operator.inject(new Fault.Crash(node)));
            NODES.forEach(node -> operator.inject(new Fault.Restart(node)));
            operator.pause(Duration.ofSeconds(3));
            operator.commit("n1", refused(ErrorCode.PRECONDITION_FAILED, "[backup-unreadable]", "4000"));
            operator.upload("n1", BACKUP, 3500, BACKUP.length);
            operator.commit("n2", Outcome::orThrow);
            operator.expectEverywhere(BACKED_UP);
            operator.ask(
                    "n1",
                    () -> new Admin.Backup(0, 0),
                    reply -> assertThat(((Admin.BackupOk) reply.orThrow()).bytes())
                            .isEqualTo(BACKUP));
        });
    }

    @Test
    void repeatedCommitKeepsLaterWrites() {
        run(calm(), operator -> {
            var empty = JsonRecords.of(Store.class).encode(new Store(new TreeMap<>()));
            operator.begin("n0", empty);
            operator.upload("n0", empty, 0, empty.length);
            operator.commit("n0", Outcome::orThrow);
            operator.put("n0", "later", "x");
            operator.commit("n1", Outcome::orThrow);
            operator.expectEverywhere(Map.of("later", "x"));
        });
    }

    @Test
    void foreignTruncatedOrAlteredStateIsRefusedAndChangesNothing() {
        run(calm(), operator -> {
            operator.put("n0", "before", "x");
            for (var state :
                    List.of("{\"type\":\"ledger\",\"values\":{}}".getBytes(UTF_8), Arrays.copyOf(BACKUP, 700))) {
                operator.begin("n0", state);
                operator.upload("n0", state, 0, state.length);
                operator.commit("n0", refused(ErrorCode.PRECONDITION_FAILED, "[backup-unreadable]"));
            }
            var altered = new String(BACKUP, UTF_8).replace("key 17", "key 71").getBytes(UTF_8);
            operator.begin("n0", BACKUP);
            operator.upload("n0", altered, 0, altered.length);
            operator.commit("n0", refused(ErrorCode.PRECONDITION_FAILED, "[backup-unreadable]", "SHA-256"));
            operator.expectEverywhere(Map.of("before", "x"));
        });
    }

    @Test
    void idleUploadIsDropped() {
        run(calm(), operator -> {
            operator.begin("n1", BACKUP);
            operator.status(
                    "n1",
                    status -> assertThat(status.problems())
                            .singleElement()
                            .asString()
                            .contains(" " + BACKUP.length + " "));
            operator.pause(Duration.ofSeconds(62));
            NODES.forEach(node -> operator.status(
                    node, status -> assertThat(status.problems()).isEmpty()));
            operator.commit("n0", refused(ErrorCode.PRECONDITION_FAILED, "[restore-not-in-progress]"));
        });
    }

    @Test
    void restoreDoesNotBeginWhileAMemberIsSilent() {
        run(calm(), operator -> {
            operator.lead("n0");
            operator.inject(new Fault.Pause("n2"));
            operator.pause(Duration.ofSeconds(2));
            operator.ask(
                    "n0", () -> beginOf(BACKUP), refused(ErrorCode.TEMPORARILY_UNAVAILABLE, "[member-silent]", "n2"));
            operator.ask(
                    "n0",
                    () -> new Admin.RestorePart(1, 0, new byte[1]),
                    refused(ErrorCode.PRECONDITION_FAILED, "[restore-not-in-progress]"));
        });
    }

    @Test
    @Sweep
    @EveryCommit
    void restoreIsAllOrNothingUnderFaults() {
        var seeds = Seeds.of(3, 30);
        var restores = new AtomicInteger();
        calm().nemesis("all").chaos(Duration.ofSeconds(10)).sweep(seeds.first(), seeds.count(), run -> {
            var client = run.client();
            var admin = run.client(Admin.class);
            var acknowledged = new AtomicInteger();
            var next = new ArrayDeque<>(List.of(beginOf(BACKUP)));
            // Requests overlap and are repeated, as those of an impatient client are.
            run.every(Duration.ofMillis(400), () -> {
                var request = next.getLast();
                admin.call(run.anyNode(), request, TIMEOUT).whenDone(outcome -> {
                    if (outcome instanceof Outcome.Ok<Admin>(Admin.RestoreProgress(long id, int have, int max))) {
                        var part = Arrays.copyOfRange(BACKUP, have, Math.min(BACKUP.length, have + max));
                        next.add(
                                part.length == 0 ? new Admin.RestoreCommit(id) : new Admin.RestorePart(id, have, part));
                    } else if (outcome instanceof Outcome.Ok) {
                        acknowledged.set(1);
                    }
                });
            });
            run.whenSettled(() -> {
                boolean isRestored = acknowledged.get() == 1;
                restores.addAndGet(acknowledged.get());
                for (var node : NODES) {
                    var reply = client.call(node, new Msg.Status(), TIMEOUT);
                    run.check(() -> assertThat(((Msg.Values) reply.outcome().orThrow()).values())
                            .matches(values -> values.equals(BACKED_UP) || (values.isEmpty() && !isRestored)));
                }
            });
        });
        if (seeds.count() >= 15) {
            assertThat(restores).hasValueGreaterThan(seeds.count() / 5);
        }
    }

    @Test
    void fullStoreRefusesGrowthAndAcceptsRemovalsWithoutKnowingWhichIsWhich() {
        run(calm().arguments("--state-quota", "4KiB"), operator -> {
            var value = "x".repeat(500);
            var accepted = new AtomicInteger();
            for (int i = 0; i < 20; i++) {
                var put = new Msg.Put("key" + i, value);
                var node = NODES.get(i % 3);
                operator.step(() -> operator.client.call(node, put, TIMEOUT), outcome -> {
                    if (outcome instanceof Outcome.Ok) {
                        accepted.incrementAndGet();
                    } else {
                        AdminTest.<Msg>refused(ErrorCode.ABORT, "[state-quota-exceeded]")
                                .accept(outcome);
                    }
                });
                operator.pause(Duration.ofMillis(100));
            }
            operator.status("n0", status -> {
                assertThat(accepted).hasValueBetween(7, 9);
                assertThat(status.quotaBytes()).contains(4096L);
                assertThat(status.problems()).anyMatch(text -> text.contains("4096"));
            });
            operator.ask(
                    "n0",
                    () -> beginOf(new byte[7000]),
                    refused(ErrorCode.PRECONDITION_FAILED, "[state-quota-exceeded]"));
            for (var key : List.of("absent", "key0", "key1", "key2", "key3")) {
                operator.step(() -> operator.client.call("n1", new Msg.Remove(key), TIMEOUT), Outcome::orThrow);
            }
            operator.put("n1", "again", value);
            operator.status("n1", status -> assertThat(status.problems()).isEmpty());
        });
    }
}
