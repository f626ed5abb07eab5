package dev.gyre.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Problem;
import dev.gyre.core.Storage;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Scenario;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.raft.HostMessage.HostPropose;
import dev.gyre.raft.core.Compaction;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.RaftSettings;
import dev.gyre.raft.core.RoleName;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Disks that lose synced data. Acknowledged entries are fetched from other nodes, and no leader that lacks them is
 * elected.
 */
class RepairTest {
    private static final Duration FORGET = Duration.ofMillis(1);
    private static final RaftOptions<HostValue.HostPut> OPTIONS = RaftOptions.of(HostValue.BINARY);

    /** The size that a log records for each value of these tests: a number and ten bytes of ballast. */
    private static final int VALUE_BYTES = Long.BYTES + 10;

    /** The damage to apply to each node's files before its next start. */
    private final TreeMap<String, Consumer<Storage>> damages = new TreeMap<>();

    private void run(Probe.All probes, Scenario<HostMessage> scenario) {
        run(probes, 3, scenario);
    }

    private void run(Probe.All probes, int nodes, Scenario<HostMessage> scenario) {
        probes.before = node -> {
            var damage = damages.remove(node.nodeId());
            if (damage != null) {
                damage.accept(node.storage());
            }
        };
        Simulation.<HostMessage, Runnable>of(HostMessage.class, probes::start)
                .nodes(nodes)
                .faults(FaultPlan.NONE)
                .latency(Latency.exponential(Duration.ofMillis(1)))
                .chaos(Duration.ofSeconds(20))
                .settle(Duration.ofSeconds(2))
                .run(1, scenario);
    }

    private static List<String> files(Storage storage, String prefix) {
        return storage.list().stream().filter(name -> name.startsWith(prefix)).toList();
    }

    /** Changes the last byte that was written to a file, as zeros may be written ahead. */
    private static void rot(Storage storage, String name) {
        try (var file = storage.open(name)) {
            var bytes = ByteBuffer.allocate((int) file.size());
            file.read(0, bytes);
            int at = bytes.capacity() - 1;
            while (bytes.get(at) == 0) {
                at--;
            }
            file.write(at, ByteBuffer.wrap(new byte[] {(byte) ~bytes.get(at)}));
        }
    }

    /** Damages the last entry of the log, and the roster that the leader has sent after it. */
    private static void rotAtTheEnd(Storage storage) {
        try (var file = storage.open(files(storage, "raft.log-").getLast())) {
            var bytes = ByteBuffer.allocate((int) file.size());
            file.read(0, bytes);
            int end = bytes.capacity();
            while (bytes.get(end - 1) == 0) {
                end--;
            }
            int entry = end - Integer.BYTES;
            while (bytes.getInt(entry) != VALUE_BYTES) {
                entry--;
            }
            for (int at = entry; at < end; at++) {
                bytes.put(at, (byte) ~bytes.get(at));
            }
            file.write(entry, bytes.slice(entry, end - entry));
        }
    }

    /** Damages the last entry alone. The leader's record of the members' progress follows it, and stays intact. */
    private static void rotInTheLastEntry(Storage storage, int mask) {
        try (var file = storage.open(files(storage, "raft.log-").getLast())) {
            var bytes = ByteBuffer.allocate((int) file.size());
            file.read(0, bytes);
            int entry = bytes.capacity() - Integer.BYTES;
            while (bytes.getInt(entry) != VALUE_BYTES) {
                entry--;
            }
            int at = entry + Integer.BYTES + Long.BYTES;
            file.write(at, ByteBuffer.wrap(new byte[] {(byte) (bytes.get(at) ^ mask)}));
        }
    }

    private static void propose(SimulationRun<HostMessage> run, int atSeconds, String node, int count) {
        run.after(
                Duration.ofSeconds(atSeconds),
                () -> run.client().call(node, new HostPropose("raft", count, 10), FORGET));
    }

    private static List<Long> committed(Probe.All probes, String node) {
        return List.copyOf(probes.at(node).committed.get("raft"));
    }

    private static boolean leads(Probe.All probes, String node) {
        return probes.at(node).raft().status().core().leadership().role() == RoleName.LEADER;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void entryThatRottedAtTheEndOfALogIsTakenFromWhoHasIt(boolean losesPledgeLater) {
        var probes = new Probe.All(List.of(OPTIONS));
        run(probes, run -> {
            propose(run, 1, "n0", 2);
            run.after(Duration.ofSeconds(3), () -> run.inject(new Fault.Crash("n2")));
            propose(run, 5, "n0", 1);
            run.after(Duration.ofSeconds(7), () -> {
                assertThat(committed(probes, "n0")).hasSize(3);
                run.inject(new Fault.Crash("n0"));
                run.inject(new Fault.Crash("n1"));
            });
            run.after(Duration.ofSeconds(8), () -> {
                damages.put("n0", RepairTest::rotAtTheEnd);
                run.inject(new Fault.Restart("n0"));
                run.inject(new Fault.Restart("n2"));
            });
            if (losesPledgeLater) {
                run.after(Duration.ofSeconds(10), () -> {
                    run.inject(new Fault.Crash("n0"));
                    damages.put("n0", storage -> storage.delete("raft.pledge"));
                    run.inject(new Fault.Restart("n0"));
                });
            }
            run.after(Duration.ofSeconds(12), () -> {
                assertThat(probes.at("n0").raft().lacksUpTo().index()).isPositive();
                assertThat(leads(probes, "n0") || leads(probes, "n2")).isFalse();
                run.inject(new Fault.Restart("n1"));
            });
            propose(run, 15, "n0", 1);
        });
        for (var node : List.of("n0", "n1", "n2")) {
            assertThat(committed(probes, node)).as(node).containsExactly(1L, 2L, 3L, 1L);
            assertThat(probes.at(node).raft().lacksUpTo()).isEqualTo(Position.START);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"one bit", "one byte", "everything from the entry on"})
    void entryThatRottedOnTwoDisksIsTakenFromTheThird(String extent) {
        Consumer<Storage> damage = switch (extent) {
            case "one bit" -> storage -> rotInTheLastEntry(storage, 1);
            case "one byte" -> storage -> rotInTheLastEntry(storage, 0xff);
            default -> RepairTest::rotAtTheEnd;
        };
        var probes = new Probe.All(List.of(OPTIONS));
        run(probes, run -> {
            propose(run, 1, "n0", 2);
            propose(run, 3, "n0", 1);
            run.after(Duration.ofSeconds(5), () -> {
                run.nodeIds().forEach(node -> run.inject(new Fault.Crash(node)));
                for (var node : List.of("n0", "n1")) {
                    damages.put(node, damage);
                    run.inject(new Fault.Restart(node));
                }
            });
            run.after(Duration.ofSeconds(9), () -> {
                assertThat(leads(probes, "n0") || leads(probes, "n1")).isFalse();
                run.inject(new Fault.Restart("n2"));
            });
        });
        for (var node : List.of("n0", "n1", "n2")) {
            assertThat(committed(probes, node)).as(node).containsExactly(1L, 2L, 3L);
        }
    }

    /** The entry never reached the other node, so it was never acknowledged, and the two continue without it. */
    @Test
    void entryThatOnlyADamagedDiskHadIsGivenUp() {
        var probes = new Probe.All(List.of(OPTIONS));
        run(probes, 2, run -> {
            propose(run, 1, "n0", 2);
            run.after(Duration.ofSeconds(3), () -> {
                var leader = probes.leader().node;
                var other = leader.equals("n0") ? "n1" : "n0";
                run.inject(new Fault.Crash(other));
                run.client().call(leader, new HostPropose("raft", 1, 10), FORGET);
                run.after(Duration.ofSeconds(2), () -> {
                    run.inject(new Fault.Crash(leader));
                    damages.put(leader, RepairTest::rotAtTheEnd);
                    run.inject(new Fault.Restart(leader));
                    assertThat(probes.at(leader).raft().isRunning()).isFalse();
                });
                run.after(Duration.ofSeconds(4), () -> {
                    assertThat(probes.at(leader).raft().lacksUpTo().index()).isPositive();
                    run.inject(new Fault.Restart(other));
                });
            });
            propose(run, 12, "n1", 1);
        });
        for (var node : List.of("n0", "n1")) {
            assertThat(committed(probes, node)).as(node).hasSize(3);
            assertThat(probes.at(node).raft().findings()).isEmpty();
        }
    }

    /** Checks that n1 is repaired after it comes back with less than it had, while the others kept serving. */
    private void isRepaired(RaftOptions<HostValue.HostPut> options, Consumer<Storage> damage) {
        var probes = new Probe.All(List.of(options));
        probes.onEvent = (probe, event) -> {
            if (event instanceof RaftEvent.SnapshotRequested<HostValue.HostPut>(long index)) {
                probe.raft().snapshot(index, new byte[] {7});
            }
        };
        run(probes, run -> {
            propose(run, 1, "n0", 50);
            propose(run, 2, "n0", 50);
            run.after(Duration.ofSeconds(5), () -> run.inject(new Fault.Crash("n1")));
            propose(run, 6, "n0", 5);
            run.after(Duration.ofSeconds(7), () -> {
                damages.put("n1", damage);
                run.inject(new Fault.Restart("n1"));
            });
            propose(run, 12, "n1", 5);
            run.after(Duration.ofSeconds(14), () -> {
                assertThat(probes.at("n1").raft().lacksUpTo()).isEqualTo(Position.START);
                run.inject(new Fault.Crash("n1"));
                run.inject(new Fault.Restart("n1"));
            });
        });
        assertThat(probes.refusals).isEmpty();
        var status = probes.at("n1").raft().status();
        assertThat(status.appliedIndex())
                .isEqualTo(probes.at("n0").raft().status().appliedIndex());
        assertThat(probes.at("n1").raft().lacksUpTo()).isEqualTo(Position.START);
    }

    @Test
    void damageIsFoundWhileTheNodeRunsAndCoveredByASnapshot() {
        var probes = new Probe.All(List.of(small()));
        var storages = new TreeMap<String, Storage>();
        List<List<Problem>> problems = new ArrayList<>();
        probes.onEvent = (probe, event) -> {
            if (event instanceof RaftEvent.SnapshotRequested<HostValue.HostPut>(long index)) {
                problems.add(probe.raft().findings());
                probe.raft().snapshot(index, new byte[] {7});
            }
        };
        Simulation.<HostMessage, Runnable>of(HostMessage.class, node -> {
                    storages.put(node.nodeId(), node.storage());
                    return probes.start(node);
                })
                .faults(FaultPlan.NONE)
                .earlySnapshots(false)
                .chaos(Duration.ofMinutes(2))
                .settle(Duration.ofSeconds(2))
                .run(1, run -> {
                    propose(run, 1, "n0", 50);
                    propose(run, 2, "n0", 50);
                    run.after(Duration.ofSeconds(5), () -> {
                        var storage = Objects.requireNonNull(storages.get("n1"));
                        rot(storage, files(storage, "raft.log-").getFirst());
                    });
                });
        assertThat(problems).singleElement().asString().contains("[log-damaged]", "raft.log-");
        assertThat(probes.at("n1").raft().findings()).isEmpty();
        assertThat(files(Objects.requireNonNull(storages.get("n1")), "raft.snapshot-"))
                .hasSize(1);
    }

    private static RaftOptions<HostValue.HostPut> small() {
        return OPTIONS.durability(new RaftOptions.Durability(true, 300, Duration.ofSeconds(1)));
    }

    private static RaftOptions<HostValue.HostPut> withSnapshots() {
        var defaults = RaftSettings.defaults();
        return small().settings(new RaftSettings(
                defaults.timing(), defaults.limits(), new Compaction(900, 0, 16), defaults.leaseDrift()));
    }

    @Test
    void damageInTheMiddleIsRepairedWhileTheOthersServe() {
        isRepaired(small(), storage -> rot(storage, files(storage, "raft.log-").get(1)));
    }

    @Test
    void damagedHeaderIsRepaired() {
        isRepaired(small(), storage -> {
            try (var file = storage.open(files(storage, "raft.log-").get(1))) {
                file.write(0, ByteBuffer.allocate(8));
            }
        });
    }

    @Test
    void segmentThatIsCutShortIsRepaired() {
        isRepaired(small(), storage -> {
            try (var file = storage.open(files(storage, "raft.log-").getLast())) {
                file.truncate(file.size() / 2);
            }
        });
    }

    @Test
    void missingSegmentIsRepaired() {
        isRepaired(
                small(), storage -> storage.delete(files(storage, "raft.log-").get(1)));
    }

    @Test
    void emptiedLogIsRepairedAsLongAsThePledgeIsThere() {
        isRepaired(small(), storage -> files(storage, "raft.log-").forEach(storage::delete));
    }

    @Test
    void damagedSnapshotIsFetched() {
        isRepaired(withSnapshots(), storage -> {
            for (var name : files(storage, "raft.snapshot-")) {
                try (var file = storage.open(name)) {
                    file.truncate(0);
                }
            }
        });
    }

    @Test
    void missingSnapshotIsFetched() {
        isRepaired(withSnapshots(), storage -> files(storage, "raft.snapshot-").forEach(storage::delete));
    }
}
