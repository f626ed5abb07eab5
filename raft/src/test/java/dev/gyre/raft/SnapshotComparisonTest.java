package dev.gyre.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Problem;
import dev.gyre.core.Service;
import dev.gyre.core.SimulationProblem;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.SimulatedRole;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.core.simulation.SweepSummary;
import dev.gyre.testsupport.EveryCommit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks what a simulation says about the replicas of a service that only handles Raft's events. */
class SnapshotComparisonTest {
    private static final int SEEDS = 5;

    private long requests;

    enum Kind {
        PLAIN,
        ANSWERS_LATE,
        REORDERS_ON_RESTORE,
        STAMPS_NODE,
        STAMPS_TIME,
        STAMPS_VERSION,
        TAKES_NO_SNAPSHOTS,
        DEPENDS_ON_PROPOSER,
        FORGETS_FIELD,
        WRITES_LIVE_STATE,
        WAITS_FOR_WRITER
    }

    sealed interface Msg {
        record Put(String key) implements Msg {}

        record PutOk() implements Msg {}
    }

    /** Gives each key the number of the last put. */
    private final class Tickets implements Service<Msg, Runnable> {
        private final NodeContext<Msg, Runnable> node;
        private final Kind kind;
        private final RaftService<Msg.Put> raft;
        private final Map<String, Long> tickets = new LinkedHashMap<>();
        private long puts;
        private boolean isWriting;

        Tickets(NodeContext<Msg, Runnable> node, Kind kind) {
            this.node = node;
            this.kind = kind;
            raft = RaftService.embed(node, RaftOptions.of(Msg.Put.class), event -> () -> onEvent(event));
        }

        @Override
        public void step(Event<Msg, Runnable> event, Network<Msg> network) {
            if (event instanceof Event.Signal<Msg, Runnable>(var action)) {
                action.run();
            } else if (event instanceof Event.Received<Msg, Runnable>(var message)) {
                raft.submit((Msg.Put) message.payload()).whenDone(outcome -> {
                    outcome.orThrow();
                    network.reply(message, new Msg.PutOk());
                });
            }
        }

        private void onEvent(RaftEvent<Msg.Put> event) {
            if (event instanceof RaftEvent.Committed<Msg.Put> put) {
                puts += kind == Kind.DEPENDS_ON_PROPOSER && put.here() && put.index() > 200 ? 2 : 1;
                tickets.put(put.entry().key(), puts);
            } else if (event instanceof RaftEvent.SnapshotRequested<Msg.Put>(long index)) {
                requests++;
                var bytes = encode();
                if (kind == Kind.ANSWERS_LATE) {
                    node.timers().after(Duration.ofMillis(30), () -> raft.snapshot(index, bytes));
                } else if (kind == Kind.WRITES_LIVE_STATE) {
                    raft.snapshot(index, out -> out.write(encode())).whenDone(written -> written.orThrow());
                } else if (kind == Kind.WAITS_FOR_WRITER) {
                    assertThat(isWriting)
                            .as("a request while the last writer has yet to run")
                            .isFalse();
                    isWriting = true;
                    raft.snapshot(index, out -> {
                        isWriting = false;
                        out.write(bytes);
                    });
                } else if (kind != Kind.TAKES_NO_SNAPSHOTS) {
                    raft.snapshot(index, out -> out.write(bytes)).whenDone(written -> written.orThrow());
                }
            } else if (event instanceof RaftEvent.RestoreSnapshot<Msg.Put> restore) {
                decode(new String(restore.state(), UTF_8).lines().toList());
            }
        }

        private byte[] encode() {
            Object stamp = switch (kind) {
                case STAMPS_NODE -> node.nodeId();
                case STAMPS_TIME -> node.nowNanos();
                case STAMPS_VERSION -> "2";
                default -> "";
            };
            var rows = tickets.entrySet().stream().map(Object::toString).collect(Collectors.joining("\n"));
            return (stamp + "\n" + (kind == Kind.FORGETS_FIELD ? 0 : puts) + "\n" + rows).getBytes(UTF_8);
        }

        private void decode(List<String> lines) {
            puts = Long.parseLong(lines.get(1));
            tickets.clear();
            var rows = lines.subList(2, lines.size());
            for (var row : kind == Kind.REORDERS_ON_RESTORE ? rows.reversed() : rows) {
                int at = row.indexOf('=');
                tickets.put(row.substring(0, at), Long.parseLong(row.substring(at + 1)));
            }
        }
    }

    private Simulation<Msg, Runnable> simulation(Kind kind) {
        return Simulation.<Msg, Runnable>of(Msg.class, node -> new Tickets(node, kind))
                .nodes(3)
                .chaos(Duration.ofSeconds(10));
    }

    private static void play(SimulationRun<Msg> run) {
        var client = run.client();
        run.every(Duration.ofMillis(20), () -> {
            var unused =
                    client.call(run.anyNode(), new Msg.Put("k" + run.random().nextInt(20)), Duration.ofSeconds(3));
        });
    }

    private SweepSummary sweep(Kind kind) {
        var summaries = new ArrayList<SweepSummary>();
        simulation(kind)
                .allow(SimulationProblem.SNAPSHOTS_DIFFER)
                .onSummary(summaries::add)
                .sweep(1, SEEDS, SnapshotComparisonTest::play);
        return summaries.getFirst();
    }

    private List<String> findings(Kind kind, String code) {
        var findings = sweep(kind).findings();
        assertThat(findings).isNotEmpty().extracting(Problem::code).containsOnly(code);
        return findings.stream().map(Problem::text).toList();
    }

    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "ANSWERS_LATE", "REORDERS_ON_RESTORE"})
    @EveryCommit
    void equalStatesAreComparedWithoutAFinding(Kind kind) {
        var summary = sweep(kind);

        assertThat(summary.findings()).isEmpty();
        assertThat(summary.toString()).containsPattern("comparison of snapshots\\W+\\d{2,} times");
        assertThat(summary.toString().contains("apart from their order")).isEqualTo(kind == Kind.REORDERS_ON_RESTORE);
    }

    @ParameterizedTest
    @EnumSource(names = {"STAMPS_NODE", "STAMPS_TIME"})
    @EveryCommit
    void stampedSnapshotsFailUnlessTheyAreAllowedToDiffer(Kind kind) {
        assertThatThrownBy(() -> simulation(kind).sweep(1, SEEDS, SnapshotComparisonTest::play))
                .hasMessageContaining("allow(SimulationProblem.SNAPSHOTS_DIFFER)");
        assertThat(findings(kind, "snapshots-differ")).anyMatch(text -> text.contains("harmless if"));
    }

    @Test
    @EveryCommit
    void serviceWithoutSnapshotsPassesAndIsSaidNotToBeCompared() {
        assertThat(findings(Kind.TAKES_NO_SNAPSHOTS, "replicas-not-compared"))
                .allMatch(text -> text.contains("has not answered"));
    }

    @Test
    @EveryCommit
    void entryWhoseEffectDependsOnTheNodeIsReported() {
        assertThat(findings(Kind.DEPENDS_ON_PROPOSER, "snapshots-differ"))
                .anyMatch(text -> text.contains("probably an entry's effect depends"));
    }

    @Test
    @EveryCommit
    void fieldThatARestoreLosesIsReported() {
        assertThat(findings(Kind.FORGETS_FIELD, "snapshots-differ"))
                .allMatch(text -> text.contains("restored at entry") && text.contains("omits a field"));
    }

    @Test
    @EveryCommit
    void writerThatReadsTheLiveStateIsReported() {
        assertThat(findings(Kind.WRITES_LIVE_STATE, "snapshots-differ"))
                .allMatch(text -> text.contains("reads the live state"));
    }

    @Test
    @EveryCommit
    void lateWriterRunsBeforeTheNextRequestAndWithoutFurtherEntries() {
        simulation(Kind.WAITS_FOR_WRITER).faults(FaultPlan.NONE).sweep(1, 2 * SEEDS, run -> {
            var client = run.client();
            int puts = 100 + run.random().nextInt(8);
            for (int put = 0; put < puts; put++) {
                run.after(
                        Duration.ofMillis(2_000 + 20L * put),
                        () -> client.call("n0", new Msg.Put("k"), Duration.ofSeconds(3)));
            }
            run.check(() -> assertThat(run.nodeIds()).noneMatch(id -> run.service(id, Tickets.class).isWriting));
        });
    }

    @Test
    @EveryCommit
    void snapshotsAreComparedOnlyWithinOneVersion() {
        var role = SimulatedRole.<Msg, Runnable>of("store", Msg.class, node -> new Tickets(node, Kind.PLAIN))
                .<Msg, Runnable>upgradesTo(Msg.class, node -> new Tickets(node, Kind.STAMPS_VERSION));
        var summaries = new ArrayList<SweepSummary>();

        Simulation.of(role)
                .nemesis("upgrade")
                .chaos(Duration.ofSeconds(10))
                .onSummary(summaries::add)
                .sweep(1, SEEDS, SnapshotComparisonTest::play);

        assertThat(summaries.getFirst().findings()).isEmpty();
        assertThat(summaries.getFirst().toString()).containsPattern("comparison of snapshots\\W+\\d{2,} times");
    }

    @Test
    @EveryCommit
    void comparisonDoesNotChangeTheCourseOfASeed() {
        var compared = simulation(Kind.PLAIN).verify(1, SnapshotComparisonTest::play);
        long withSamples = requests;
        requests = 0;

        var alone = Simulation.<Msg, Runnable>of(Msg.class, node -> new Tickets(node, Kind.PLAIN))
                .compareReplicas(false)
                .nodes(3)
                .chaos(Duration.ofSeconds(10))
                .verify(1, SnapshotComparisonTest::play);

        assertThat(withSamples).isGreaterThan(requests);
        assertThat(compared.hash()).isEqualTo(alone.hash());
    }
}
