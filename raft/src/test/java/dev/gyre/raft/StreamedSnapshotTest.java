package dev.gyre.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Service;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Scenario;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationFailure;
import dev.gyre.raft.HostMessage.HostPropose;
import dev.gyre.raft.HostValue.HostPut;
import dev.gyre.raft.core.Compaction;
import dev.gyre.raft.core.RaftSettings;
import dev.gyre.raft.storage.SnapshotWriter;
import dev.gyre.testsupport.Slow;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Snapshots that are written and restored as streams. */
class StreamedSnapshotTest {
    private static final Duration FORGET = Duration.ofMillis(1);

    /** Enough for several writes to the disk, so that a crash can leave some of them. */
    private static final int STATE_BYTES = 300_000;

    private final Map<String, Adder> byNode = new TreeMap<>();
    private Runnable onWrite = () -> {};
    private int written;
    private int restored;

    private Adder at(String node) {
        return Objects.requireNonNull(byNode.get(node));
    }

    /** Counts entries. Its signals are actions. */
    private final class Adder implements Service<HostMessage, Runnable> {
        final RaftService<HostPut> raft;
        final String node;
        long count;
        long lastId;

        Adder(NodeContext<HostMessage, Runnable> context) {
            var settings = RaftSettings.defaults();
            var options = RaftOptions.of(HostValue.BINARY)
                    .settings(new RaftSettings(
                            settings.timing(),
                            settings.limits(),
                            new Compaction(1_000, 200, 64 << 10),
                            settings.leaseDrift()));
            node = context.nodeId();
            raft = RaftService.embed(context, options, event -> () -> follow(event));
            raft.restoreBy(in -> new DataInputStream(in).readLong(), state -> {
                count = state;
                restored++;
            });
            byNode.put(node, this);
        }

        private void follow(RaftEvent<HostPut> event) {
            if (event instanceof RaftEvent.Committed<HostPut>) {
                count++;
            } else if (event instanceof RaftEvent.SnapshotRequested<HostPut>(long index)) {
                raft.snapshot(index, writerOf(count)).whenDone(done -> written++);
            } else if (event instanceof RaftEvent.RestoreSnapshot<HostPut>) {
                throw new AssertionError("states are read as streams");
            }
        }

        private SnapshotWriter writerOf(long frozen) {
            return out -> {
                new DataOutputStream(out).writeLong(frozen);
                out.write(new byte[STATE_BYTES]);
                if (node.equals("n1")) {
                    onWrite.run();
                }
            };
        }

        @Override
        public void step(Event<HostMessage, Runnable> event, Network<HostMessage> network) {
            switch (event) {
                case Event.Signal<HostMessage, Runnable>(var action) -> action.run();
                case Event.EndOfInput<HostMessage, Runnable> end -> {}
                case Event.Received<HostMessage, Runnable>(var message) -> {
                    if (message.payload() instanceof HostPropose propose) {
                        for (int i = 0; i < propose.count(); i++) {
                            raft.propose(new HostPut(++lastId, "x"));
                        }
                    }
                }
            }
        }
    }

    private void run(long seed, Scenario<HostMessage> scenario) {
        Simulation.<HostMessage, Runnable>of(HostMessage.class, Adder::new)
                .faults(FaultPlan.NONE)
                .latency(Latency.exponential(Duration.ofMillis(1)))
                .chaos(Duration.ofSeconds(4))
                .settle(Duration.ofSeconds(2))
                .run(seed, run -> {
                    var client = run.client();
                    for (int i = 0; i < 12; i++) {
                        run.after(
                                Duration.ofMillis(1_000 + 250 * i),
                                () -> client.call("n0", new HostPropose("raft", 20, 1), FORGET));
                    }
                    scenario.play(run);
                });
    }

    @Test
    @Slow
    void crashInTheMiddleOfAStreamLeavesTheOlderSnapshotAndTheLog() {
        int cut = 0;
        for (int seed = 1; seed <= 40; seed++) {
            List<Integer> before = new ArrayList<>();
            long nanos = 25_000L * seed;
            run(seed, run -> {
                onWrite = () -> {
                    if (before.size() < 3) {
                        before.add(written);
                        run.after(Duration.ofNanos(nanos), () -> run.inject(new Fault.Crash("n1")));
                        run.after(Duration.ofMillis(200), () -> run.inject(new Fault.Restart("n1")));
                    }
                };
            });
            cut += before.size();
            // What a leader had not committed when it crashed may be lost.
            assertThat(at("n0").count).as("seed %d", seed).isBetween(180L, 240L);
            assertThat(byNode.values()).as("seed %d", seed).allMatch(adder -> adder.count == at("n0").count);
        }
        assertThat(cut).isGreaterThan(80);
        assertThat(restored).isGreaterThan(10);
    }

    @Test
    void ofSnapshotsThatWaitTheLatestIsWritten() {
        List<String> told = new ArrayList<>();
        run(
                1,
                run -> run.after(Duration.ofMillis(1_100), () -> {
                    var raft = at("n2").raft;
                    long last = raft.status().appliedIndex();
                    assertThat(last).isGreaterThan(10);
                    for (long index = last - 3; index <= last; index++) {
                        long at = index;
                        raft.snapshot(at, out -> told.add("writes " + (last - at)))
                                .whenDone(done -> told.add("done " + (last - done.orThrow())));
                    }
                }));
        assertThat(told).containsExactly("done 2", "done 1", "writes 3", "done 3", "writes 0", "done 0");
    }

    @Test
    void writerThatThrowsEndsTheNodeAndTheSnapshotIsNamed() {
        assertThatThrownBy(() -> run(
                        1,
                        run -> run.after(Duration.ofMillis(1_100), () -> {
                            var raft = at("n2").raft;
                            raft.snapshot(raft.status().appliedIndex(), out -> {
                                throw new IOException("no such state");
                            });
                        })))
                .isInstanceOf(SimulationFailure.class)
                .hasStackTraceContaining("writing the snapshot ")
                .hasStackTraceContaining("failed: java.io.IOException: no such state");
    }
}
