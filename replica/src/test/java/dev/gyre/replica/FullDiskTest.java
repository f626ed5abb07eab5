package dev.gyre.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.Request;
import dev.gyre.core.Service;
import dev.gyre.core.Storage;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftGroups;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.replicated.Command;
import dev.gyre.raft.replicated.Growth;
import dev.gyre.raft.replicated.ReplicatedNode;
import dev.gyre.raft.replicated.StateMachine;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Groups with the default settings on small disks, which other programs fill: first that of one member, and then all. No node may
 * stop, reads must be served, the status must name the cause, and writes must resume when the space returns.
 */
@Slow
class FullDiskTest {
    private static final Seeds SEEDS = Seeds.of(2, 100);
    private static final int DISK_BYTES = 2 << 20;
    private static final int MARGIN_BYTES = DISK_BYTES / 64;
    private static final int VALUE_BYTES = 8 << 10;
    private static final int SLOTS = 16;
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    sealed interface Msg {
        /** Replaces the value of a slot. An empty value is a deletion. */
        record Put(int id, String value) implements Msg {}

        /** Reads the ids in the group to which the given one belongs. */
        record Read(int id) implements Msg {}

        record Ids(List<Integer> ids) implements Msg {}
    }

    record Slots(List<Integer> ids, Map<Integer, String> values) implements StateMachine<Msg>, Machine<Msg, Msg> {
        static Slots empty() {
            return new Slots(new ArrayList<>(), new TreeMap<>());
        }

        @Override
        public boolean isRead(Msg request) {
            return request instanceof Msg.Read;
        }

        @Override
        public boolean isQuery(Msg command) {
            return isRead(command);
        }

        @Override
        public Growth growthOf(Msg request) {
            return request instanceof Msg.Put put && put.value().isEmpty() ? Growth.NONE : Growth.UNKNOWN;
        }

        @Override
        public Optional<Slots> copyForSnapshot() {
            return Optional.of(new Slots(new ArrayList<>(ids), new TreeMap<>(values)));
        }

        @Override
        public Msg serve(Msg request) {
            if (request instanceof Msg.Put(int id, var value)) {
                ids.add(id);
                values.put(id % SLOTS, value);
                return new Msg.Ids(List.of());
            }
            return new Msg.Ids(List.copyOf(ids));
        }

        @Override
        public Msg apply(Msg command, Context<Msg, Msg> context) {
            return serve(command);
        }
    }

    record Op(Request client, Msg.Put put) {}

    /** A service that embeds its groups itself. */
    private static final class Embedded implements Service<Msg, Runnable> {
        final List<RaftService<Op>> rafts = new ArrayList<>();
        final List<Slots> states = new ArrayList<>();

        Embedded(NodeContext<Msg, Runnable> node, int count) {
            var groups = RaftGroups.embed(node);
            IntStream.range(0, count).forEach(group -> {
                states.add(Slots.empty());
                rafts.add(groups.add(RaftOptions.of(Op.class).named("g" + group), event -> () -> follow(group, event)));
                rafts.get(group).restoreBy(in -> read(new DataInputStream(in)), state -> states.set(group, state));
            });
        }

        private static Slots read(DataInputStream in) throws IOException {
            var state = Slots.empty();
            for (int left = in.readInt(); left > 0; left--) {
                state.ids.add(in.readInt());
            }
            for (int left = in.readInt(); left > 0; left--) {
                state.values.put(in.readInt(), in.readUTF());
            }
            return state;
        }

        private void follow(int group, RaftEvent<Op> event) {
            if (event instanceof RaftEvent.Committed<Op> committed) {
                var unused = states.get(group).serve(committed.entry().put);
            } else if (event instanceof RaftEvent.SnapshotRequested<Op> request) {
                var frozen = states.get(group).copyForSnapshot().orElseThrow();
                var unused = rafts.get(group).snapshot(request.index(), stream -> {
                    var out = new DataOutputStream(stream);
                    out.writeInt(frozen.ids.size());
                    for (int id : frozen.ids) {
                        out.writeInt(id);
                    }
                    out.writeInt(frozen.values.size());
                    for (var slot : frozen.values.entrySet()) {
                        out.writeInt(slot.getKey());
                        out.writeUTF(slot.getValue());
                    }
                });
            }
        }

        @Override
        public void step(Event<Msg, Runnable> event, Network<Msg> network) {
            if (event instanceof Event.Signal<Msg, Runnable>(var action)) {
                action.run();
            } else if (event instanceof Event.Received<Msg, Runnable>(var message)) {
                if (message.payload() instanceof Msg.Put put) {
                    rafts.get(put.id() % rafts.size())
                            .submit(new Op(message.request(), put))
                            .whenOk(index -> network.reply(message, new Msg.Ids(List.of())));
                } else if (message.payload() instanceof Msg.Read read) {
                    int group = read.id() % rafts.size();
                    rafts.get(group)
                            .read()
                            .whenOk(index ->
                                    network.reply(message, states.get(group).serve(read)));
                }
            }
        }
    }

    private static final class Node extends ReplicatedNode<Msg, Slots> {
        Node(NodeContext<Msg, RaftEvent<Command<Msg>>> node) {
            super(node, Msg.class, Slots.class, Slots.empty());
        }

        RaftService<?> group() {
            return raft();
        }
    }

    private static final ReplicaSpec<Msg, Msg, Slots> SPEC = ReplicaSpec.of(Slots.class, Slots::empty);

    private final Map<String, Storage> disks = new TreeMap<>();
    private final Map<String, RaftService<?>> rafts = new TreeMap<>();
    private int starts;

    private void started(NodeContext<?, ?> node, RaftService<?> raft) {
        disks.put(node.nodeId(), node.storage());
        rafts.put(node.nodeId(), raft);
        starts++;
    }

    private static <M, S> Simulation<M, S> small(Simulation<M, S> simulation) {
        return simulation
                .nodes(3)
                .latency(Latency.constant(Duration.ofMillis(1)))
                .faults(FaultPlan.NONE)
                .earlySnapshots(false)
                .compareReplicas(false)
                .encodeMessages(false)
                .repeatEvery(0)
                .chaos(Duration.ofSeconds(52));
    }

    private RaftService<?> raftOf(String node) {
        return Objects.requireNonNull(rafts.get(node));
    }

    private Storage diskOf(String node) {
        return Objects.requireNonNull(disks.get(node));
    }

    private List<Problem> findings(String node) {
        return raftOf(node).findings().stream()
                .filter(problem -> problem.is(RaftProblem.DISK_FULL))
                .toList();
    }

    private enum Expected {
        ANYTHING,
        SUCCESS,
        REFUSAL
    }

    /** One run, with a client that writes and reads throughout. */
    private final class Filling {
        private final SimulationRun<?> run;
        private final BiFunction<String, Msg, Promise<Msg>> client;
        private final int groups;
        private final Map<String, Long> otherBytes = new TreeMap<>();
        private final Map<String, Long> leftBytes = new TreeMap<>();
        private final Set<Integer> acknowledged = new TreeSet<>();
        private final Set<Integer> refused = new TreeSet<>();
        private final List<String> called;
        private Expected expected = Expected.ANYTHING;
        private int lastId;
        private int checkedWrites;
        private int checkedReads;

        Filling(SimulationRun<?> run, int groups, boolean hasEngine, BiFunction<String, Msg, Promise<Msg>> client) {
            this.run = run;
            this.client = client;
            this.groups = groups;
            called = new ArrayList<>(run.nodeIds());
            var first = run.anyNode();
            var restarted = run.anyNode();
            run.every(Duration.ofMillis(100), this::fill);
            run.every(Duration.ofMillis(50), this::write);
            run.every(Duration.ofMillis(250), this::read);
            // More than a disk holds is written, long before a snapshot would be due.
            at(3, () -> expected = Expected.SUCCESS);
            at(17, () -> {
                expected = Expected.ANYTHING; // the leader may change
                leftBytes.put(first, run.random().nextLong(MARGIN_BYTES * 3L / 4, 2L * MARGIN_BYTES));
                called.remove(first);
            });
            at(21, () -> expected = Expected.SUCCESS);
            at(24, () -> {
                run.nodeIds().forEach(node -> assertThat(findings(node)).hasSize(node.equals(first) ? 1 : 0));
                expected = Expected.ANYTHING;
                called.forEach(
                        node -> leftBytes.put(node, run.random().nextLong(MARGIN_BYTES * 3L / 2, 2L * MARGIN_BYTES)));
            });
            at(28, () -> expected = Expected.REFUSAL);
            at(30, () -> {
                run.nodeIds().forEach(node -> assertThat(findings(node)).hasSize(1));
                if (hasEngine) {
                    put("", Expected.SUCCESS);
                }
            });
            at(31, () -> expected = Expected.ANYTHING);
            at(32, () -> {
                long free = diskOf(restarted).freeBytes();
                run.inject(new Fault.Crash(restarted));
                // A file whose deletion is undone returns with its own space, which no real disk has given away yet.

                while (diskOf(restarted).freeBytes() < free) {
                    run.resizeDisk(restarted, DISK_BYTES, otherBytes.merge(restarted, -1024L, Long::sum));
                }
                run.after(Duration.ofMillis(700), () -> run.inject(new Fault.Restart(restarted)));
            });
            at(37, () -> expected = Expected.REFUSAL);
            at(39, () -> {
                expected = Expected.ANYTHING;
                leftBytes.clear();
                otherBytes.clear();
                if (hasEngine && restarted.equals(first)) {
                    // It stores nothing before it has caught up, and the leader still has all that it has missed.
                    otherBytes.put(first, -2L * DISK_BYTES);
                }
            });
            at(44, () -> {
                called.add(first);
                expected = Expected.SUCCESS;
            });
            at(50, () -> {
                run.nodeIds().forEach(node -> assertThat(findings(node)).isEmpty());
                expected = Expected.ANYTHING;
            });
            run.check(() -> {
                assertThat(starts).as("starts of nodes after the first").isEqualTo(1);
                assertThat(checkedWrites).isGreaterThan(500);
                assertThat(checkedReads).isGreaterThan(100);
            });
            at(1, () -> starts = 0);
        }

        private void at(int seconds, Runnable action) {
            run.after(Duration.ofSeconds(seconds), action);
        }

        /** Lets other programs take a quarter of the free space, down to what they leave beside the room for the journal's write-back. */
        private void fill() {
            for (var node : run.nodeIds()) {
                if (leftBytes.containsKey(node)) {
                    long free = raftOf(node).internals().files().freeBytes();
                    otherBytes.merge(node, Math.clamp(free - leftBytes.get(node), 0, free / 4), Long::sum);
                }
                run.resizeDisk(node, DISK_BYTES, otherBytes.getOrDefault(node, 0L));
            }
        }

        private Promise<Msg> call(Msg request) {
            return client.apply(called.get(run.random().nextInt(called.size())), request);
        }

        private void write() {
            put("x".repeat(VALUE_BYTES), expected);
        }

        private void put(String value, Expected result) {
            int id = ++lastId;
            var during = expected;
            call(new Msg.Put(id, value)).whenDone(outcome -> {
                if (outcome instanceof Outcome.Ok) {
                    acknowledged.add(id);
                } else if (outcome instanceof Outcome.Failed) {
                    refused.add(id);
                }
                if (result == Expected.SUCCESS) {
                    assertThat(outcome).isInstanceOf(Outcome.Ok.class);
                } else if (result == Expected.REFUSAL && during == expected) {
                    assertThat(Script.definiteError(outcome).problem())
                            .asString()
                            .contains("disk-full", "bytes are free on its disk", "Free some space");
                }
                checkedWrites += result == Expected.ANYTHING ? 0 : 1;
            });
        }

        private void read() {
            int group = run.random().nextInt(groups);
            var known = acknowledged.stream().filter(id -> id % groups == group).toList();
            boolean mustSucceed = expected != Expected.ANYTHING;
            call(new Msg.Read(group)).whenDone(outcome -> {
                if (mustSucceed || outcome instanceof Outcome.Ok) {
                    var ids = ((Msg.Ids) outcome.orThrow()).ids();
                    var distinct = new TreeSet<>(ids);
                    assertThat(distinct).hasSameSizeAs(ids);
                    assertThat(known).allMatch(distinct::contains);
                    assertThat(refused).noneMatch(distinct::contains);
                    checkedReads++;
                }
            });
        }
    }

    private void runEmbedded(int groups) {
        SEEDS.forEach(seed -> small(Simulation.<Msg, Runnable>of(Msg.class, node -> {
                    var service = new Embedded(node, groups);
                    started(node, service.rafts.getFirst());
                    return service;
                }))
                .run(seed, run -> fill(run, groups, false)));
    }

    private void fill(SimulationRun<Msg> run, int groups, boolean hasEngine) {
        var client = run.client();
        var unused = new Filling(run, groups, hasEngine, (node, request) -> client.call(node, request, TIMEOUT));
    }

    private Simulation<ReplicaProtocol, Runnable> replicas() {
        return small(Simulation.<ReplicaProtocol, Runnable>of(ReplicaProtocol.class, node -> {
            var replica = new ReplicaService<>(node, SPEC);
            started(node, replica.raft());
            return replica;
        }));
    }

    @Test
    @Sweep
    @EveryCommit
    void embeddedGroupOutlivesFullDisks() {
        runEmbedded(1);
    }

    @Test
    @Sweep
    void severalGroupsOutliveFullDisks() {
        runEmbedded(4);
    }

    @Test
    @Sweep
    void journaledGroupsOutliveFullDisks() {
        runEmbedded(8);
    }

    @Test
    @Sweep
    void replicatedNodeOutlivesFullDisks() {
        SEEDS.forEach(seed -> small(Simulation.<Msg, RaftEvent<Command<Msg>>>of(Msg.class, context -> {
                    var node = new Node(context);
                    started(context, node.group());
                    return node;
                }))
                .run(seed, run -> fill(run, 1, true)));
    }

    @Test
    @Sweep
    void replicaOutlivesFullDisks() {
        SEEDS.forEach(seed -> replicas().run(seed, run -> {
            var client = NodeClient.in(run, SPEC);
            var unused = new Filling(
                    run,
                    1,
                    true,
                    (node, request) -> request instanceof Msg.Read ? client.query(request) : client.submit(request));
        }));
    }

    // ---- backups and restores

    private void leave(Script script, long freeBytes) {
        script.then(() -> disks.forEach((node, disk) -> {
            script.simulation().resizeDisk(node, DISK_BYTES, 0);
            script.simulation().resizeDisk(node, DISK_BYTES, disk.freeBytes() - freeBytes);
        }));
        script.pause(Duration.ofSeconds(1));
    }

    @Test
    @EveryCommit
    void restoreWithoutRoomIsRefusedBeforeItsUpload() {
        Script.run(1, replicas(), script -> {
            var client = script.client(SPEC);
            var operator = script.operator("");
            var backup = new ArrayList<byte[]>();
            var done = new Msg.Ids(List.of());
            script.expect(() -> client.submit(new Msg.Put(0, "x".repeat(4 * MARGIN_BYTES))), done);
            script.get(operator::backup, backup::add);
            script.expect(() -> client.submit(new Msg.Put(SLOTS, "")), done);
            leave(script, 8 * MARGIN_BYTES);
            script.call(() -> operator.restore(backup.getFirst()), outcome -> {
                assertThat(Script.definiteError(outcome).code()).isEqualTo(ErrorCode.PRECONDITION_FAILED);
                assertThat(Script.definiteError(outcome).problem()).asString().contains("disk-full", "for the restore");
            });
            script.expect(() -> client.submit(new Msg.Put(1, "x")), done);
            leave(script, 40 * MARGIN_BYTES);
            script.get(() -> operator.restore(backup.getFirst()), restored -> {});
            script.expect(() -> client.query(new Msg.Read(0)), new Msg.Ids(List.of(0)));
            script.then(() -> assertThat(starts).isEqualTo(3));
        });
    }

    @Test
    @EveryCommit
    void snapshotWithoutRoomKeepsTheLogAndIsRepeatedWhenSpaceReturns() {
        Script.run(1, replicas(), script -> {
            var client = script.client(SPEC);
            script.pause(Duration.ofSeconds(1));
            leave(script, 60 * MARGIN_BYTES);
            script.expect(() -> client.submit(new Msg.Put(0, "x".repeat(8 * MARGIN_BYTES))), new Msg.Ids(List.of()));
            leave(script, 6 * MARGIN_BYTES);
            script.pause(Duration.ofSeconds(2));
            script.then(() -> rafts.forEach((node, raft) -> {
                assertThat(raft.internals().disk().failedSnapshots()).isPositive();
                assertThat(raft.status().counts().snapshotsTaken()).isZero();
                assertThat(diskOf(node).list()).noneMatch(name -> name.contains("incoming"));
                assertThat(findings(node)).hasSize(1);
            }));
            script.expect(() -> client.query(new Msg.Read(0)), new Msg.Ids(List.of(0)));
            leave(script, 40 * MARGIN_BYTES);
            script.pause(Duration.ofSeconds(2));
            script.then(() -> rafts.forEach((node, raft) -> {
                assertThat(raft.status().counts().snapshotsTaken()).isOne();
                assertThat(findings(node)).isEmpty();
            }));
            script.then(() -> assertThat(starts).isEqualTo(3));
        });
    }
}
