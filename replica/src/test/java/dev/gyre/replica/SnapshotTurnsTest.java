package dev.gyre.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.ServiceFactory;
import dev.gyre.raft.core.Compaction;
import dev.gyre.raft.core.RaftSettings;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Which member encodes a large state that has a codec of its own, and when. */
class SnapshotTurnsTest {
    private static final int STATE_BYTES = 1_500_000;
    private static final int COMMANDS = 150;
    private static final Duration WRITING = Duration.ofSeconds(1);

    static final class Blob implements Machine<Long, Long> {
        final boolean isCopied;
        long sum;

        Blob(boolean isCopied, long sum) {
            this.isCopied = isCopied;
            this.sum = sum;
        }

        @Override
        public Long apply(Long amount, Context<Long, Long> context) {
            return sum += amount;
        }

        @Override
        public Optional<Blob> copyForSnapshot() {
            return isCopied ? Optional.of(new Blob(true, sum)) : Optional.empty();
        }
    }

    private record Pass(String node, Duration time) {}

    private final SortedMap<String, ReplicaService<?, ?, ?>> replicas = new TreeMap<>();
    private final List<Pass> writes = new ArrayList<>();
    private final List<Pass> hashes = new ArrayList<>();
    private String leader = "";

    private final class Codec implements SnapshotCodec<Blob> {
        private final SlowCalls calls;
        private final String node;
        private final long startNanos;

        Codec(SlowCalls calls) {
            this.calls = calls;
            node = calls.node().nodeId();
            startNanos = calls.node().nowNanos();
        }

        private Pass now() {
            return new Pass(node, Duration.ofNanos(calls.node().nowNanos() - startNanos));
        }

        @Override
        public void write(Blob blob, OutputStream stream) throws IOException {
            writes.add(now());
            assertThat(calls.hang(WRITING))
                    .as("the pass runs in the background")
                    .isTrue();
            var out = new DataOutputStream(stream);
            out.write(new byte[STATE_BYTES]);
            out.writeBoolean(blob.isCopied);
            out.writeLong(blob.sum);
        }

        @Override
        public Blob read(InputStream stream) throws IOException {
            var in = new DataInputStream(stream);
            in.skipNBytes(STATE_BYTES);
            return new Blob(in.readBoolean(), in.readLong());
        }

        @Override
        public long hash(Blob blob) {
            hashes.add(now());
            return blob.sum;
        }
    }

    /** Applies commands until every member has taken a snapshot, and checks the state after a restart. */
    private void simulate(boolean isCopied, Runnable assertion) {
        var usual = RaftSettings.defaults();
        var spec = ReplicaSpec.of(Blob.class, () -> new Blob(isCopied, 0))
                .withQuota(0)
                .withRaftSettings(new RaftSettings(
                        usual.timing(), usual.limits(), new Compaction(8 << 10, 1 << 20, 1 << 18), usual.leaseDrift()));
        ServiceFactory<ReplicaProtocol, Runnable> factory = node -> {
            var calls = new SlowCalls(node);
            var replica = new ReplicaService<>(calls.node(), spec.withSnapshotCodec(new Codec(calls)));
            replicas.put(node.nodeId(), replica);
            replica.onLeadership(token -> token.ifPresent(value -> leader = node.nodeId()));
            return replica;
        };
        Script.run(1, factory, script -> {
            var client = script.client(spec);
            script.pause(Duration.ofSeconds(5));
            script.then(() -> {
                writes.clear();
                hashes.clear();
            });
            for (long sum = 1; sum <= COMMANDS; sum++) {
                script.expect(() -> client.submit(1L), sum);
            }
            script.pause(Duration.ofSeconds(5));
            script.then(() -> assertThat(replicas.values())
                    .allMatch(replica ->
                            replica.raft().status().core().snapshot().last().index() > 0));
            script.then(assertion);
            script.restartAll();
            script.expect(() -> client.submit(1L), COMMANDS + 1L);
            script.pause(Duration.ofSeconds(3)); // for a comparison of the hashes
        });
    }

    @Test
    void leaderEncodesAStateWithoutAFrozenViewItselfButLeavesItsHashesToTheFollowers() {
        simulate(false, () -> {
            assertThat(writes).extracting(Pass::node).contains(leader);
            assertThat(hashes).extracting(Pass::node).isNotEmpty().doesNotContain(leader);
        });
    }

    @Test
    void membersTakeTheirSnapshotsOneAfterAnother() {
        simulate(true, () -> {
            assertThat(writes).extracting(Pass::node).containsExactlyInAnyOrderElementsOf(Script.NODES);
            for (int i = 1; i < writes.size(); i++) {
                assertThat(writes.get(i).time.minus(writes.get(i - 1).time)).isGreaterThanOrEqualTo(WRITING);
            }
        });
    }
}
