package dev.gyre.examples.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.examples.raftkv.RaftKvNode;
import dev.gyre.examples.released.Baseline.Artifact;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The nodes of a release are replaced by those of now, one after the other, while a client writes: old and new ones are one group meanwhile. */
@Timeout(240)
class RollingUpgradeTest {
    private static final List<String> NODES = List.of("n0", "n1", "n2");

    /** So many writes while the group is as it is: more than a snapshot's worth, so that a node that comes back gets one. */
    private static final int WRITES_BETWEEN = 60;

    /** So many in a row go to one node, if it answers. */
    private static final int WRITES_PER_NODE = 50;

    /** Leaves the processors to the nodes that are starting, and limits the keys that must be read back. */
    private static final Duration WRITE_PAUSE = Duration.ofMillis(10);

    private static final Duration CALL_PATIENCE = Duration.ofMillis(500);

    /** An election takes a fraction of a second; on a machine with other work, processes that start take the processor from it. */
    private static final Duration OUTAGE_MAX = Duration.ofSeconds(5);

    @TempDir
    private Path folder = Path.of("");

    private static ObjectNode request(String type, int key) {
        return JsonNodeFactory.instance.objectNode().put("type", type).put("key", key);
    }

    /** Writes keys, each until that is acknowledged, by the nodes in turn. */
    private static final class Writer implements Runnable {
        private final BiPredicate<String, Integer> write;
        private volatile int acknowledged;
        private volatile boolean ends;

        /** @param write sends a key to a node, and returns whether the write was acknowledged */
        Writer(BiPredicate<String, Integer> write) {
            this.write = write;
        }

        @Override
        public void run() {
            int node = 0;
            for (int key = 0; !ends; key++) {
                node += key % WRITES_PER_NODE == 0 ? 1 : 0;
                long from = System.nanoTime();
                while (!write.test(NODES.get(node % NODES.size()), key)) {
                    node++;
                    assertThat(Duration.ofNanos(System.nanoTime() - from))
                            .as("how long nobody takes key %s", key)
                            .isLessThan(OUTAGE_MAX);
                }
                acknowledged = key + 1;
                LockSupport.parkNanos(WRITE_PAUSE.toNanos());
            }
        }

        /** Returns when some more are written. */
        void awaitMore(CompletableFuture<Void> running) {
            int enough = acknowledged + WRITES_BETWEEN;
            await().forever()
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> acknowledged >= enough || running.isDone());
        }
    }

    private static boolean isReply(Optional<JsonNode> reply, String type) {
        return reply.filter(body -> body.path("type").asText().equals(type)).isPresent();
    }

    private static Optional<JsonNode> read(ProcessCluster cluster, String node, int key) {
        return cluster.call(node, request("read", key), OUTAGE_MAX).map(reply -> reply.path("value"));
    }

    @ParameterizedTest
    @MethodSource("dev.gyre.examples.released.Baseline#releases")
    void nothingAcknowledgedIsLostAndSomebodyAlwaysAnswers(Baseline release) throws Exception {
        var before = Baseline.classPath(release.jars(Artifact.EXAMPLES));
        var now = Baseline.classPath(Baseline.current(Artifact.EXAMPLES));
        var program = List.of(RaftKvNode.class.getName(), "--snapshot-kib", "4");
        try (var cluster = new ProcessCluster(NODES, folder, program)) {
            for (var node : NODES) {
                cluster.start(node, before);
            }
            var writer = new Writer((node, key) ->
                    isReply(cluster.call(node, request("write", key).put("value", key), CALL_PATIENCE), "write_ok"));
            var running = CompletableFuture.runAsync(writer);
            for (var node : NODES) {
                writer.awaitMore(running);
                cluster.stop(node);
                writer.awaitMore(running);
                cluster.start(node, now);
            }
            writer.awaitMore(running);
            writer.ends = true;
            running.join();

            var lost = new ArrayList<String>();
            for (int key = 0; key < writer.acknowledged; key++) {
                var node = NODES.get(key % NODES.size());
                var value = read(cluster, node, key);
                if (value.isEmpty() || value.get().asInt(-1) != key) {
                    lost.add(node + " has " + value + " for key " + key);
                }
            }
            assertThat(lost).isEmpty();
        }
        assertNoErrorIsLogged();
    }

    /**
     * Real {@code kv} processes with TLS, started with the same flags before and after, on the folders that the release
     * stored. While old and new nodes are mixed, each kind leads, and a new node joins from a snapshot.
     */
    @ParameterizedTest
    @MethodSource("releasesWithKv")
    void kvClusterOnTheNetworkIsUpgradedAndGrowsUnderAWriter(Baseline release) throws Exception {
        var before = Baseline.classPath(release.jars(Artifact.EXAMPLES));
        var now = Baseline.classPath(Baseline.current(Artifact.EXAMPLES));
        Archive.unpack(release.folder().resolve(MakeRelease.KV), folder);
        try (var cluster = new KvCluster(folder)) {
            for (var node : NODES) {
                cluster.start(node, before);
            }
            cluster.lead("n1");
            var writer = new Writer((node, key) ->
                    isReply(cluster.call(node, KvCluster.put("key " + key, "" + key), CALL_PATIENCE), "done"));
            var running = CompletableFuture.runAsync(writer);
            try {
                for (var node : NODES) {
                    writer.awaitMore(running);
                    cluster.stop(node);
                    writer.awaitMore(running);
                    cluster.start(node, now);
                    cluster.get(node, "ballast"); // it has caught up
                    writer.awaitMore(running);
                    cluster.lead(node);
                    if (node.equals("n0")) {
                        cluster.start("n3", now);
                        cluster.add("n3");
                    }
                }
                writer.awaitMore(running);
            } finally {
                writer.ends = true;
            }
            running.join();

            var all = List.of("n0", "n1", "n2", "n3");
            for (int key = 0; key < writer.acknowledged; key++) {
                assertThat(cluster.get(all.get(key % all.size()), "key " + key)).isEqualTo("" + key);
            }
            for (var node : all) {
                assertThat(cluster.members(node)).isEqualTo(all);
                assertThat(cluster.get(node, "stored 0")).isEqualTo("välue 0");
            }
        }
        assertNoErrorIsLogged();
    }

    static Stream<Baseline> releasesWithKv() throws IOException {
        return Baseline.releases().stream()
                .filter(release -> Files.exists(release.folder().resolve(MakeRelease.KV)));
    }

    private void assertNoErrorIsLogged() throws IOException {
        try (var logs = Files.newDirectoryStream(folder, "*.log")) {
            for (var log : logs) {
                assertThat(log).content().doesNotContain("ERROR");
            }
        }
    }
}
