package dev.gyre.examples.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.examples.released.Baseline.Artifact;
import dev.gyre.examples.streamcount.StreamCountNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Replaces the nodes of a job of the latest release one by one with those of today's code. */
@Timeout(300)
@EnabledIfSystemProperty(named = "job.upgrade", matches = "true", disabledReason = "starts six processes")
class JobUpgradeTest {
    private static final List<String> NODES = List.of("n0", "n1", "n2");
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration ATTEMPT = Duration.ofSeconds(2);

    @TempDir
    private Path folder = Path.of("");

    private static ObjectNode request(String type) {
        return JsonNodeFactory.instance.objectNode().put("type", type);
    }

    private static JsonNode ask(ProcessCluster cluster, String node, ObjectNode request) {
        return cluster.call(node, request, ATTEMPT).orElse(MissingNode.getInstance());
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(PATIENCE).until(condition);
    }

    /** Adds 1 to a new key, and returns that key. An attempt without an answer may count, so each has a key of its own. */
    private static String addToNewKey(ProcessCluster cluster, String node) {
        return await().atMost(PATIENCE)
                .until(
                        () -> {
                            var key = node + " " + System.nanoTime();
                            var reply = ask(
                                    cluster,
                                    node,
                                    request("add").put("key", key).put("value", 1));
                            return reply.path("type").asText().equals("add_ok") ? key : "";
                        },
                        key -> !key.isEmpty());
    }

    private static void assertCountedOnce(ProcessCluster cluster, String node, String key) {
        var total = await().atMost(PATIENCE)
                .until(() -> ask(cluster, node, request("total").put("key", key)), reply -> reply.has("value"));
        assertThat(total.path("value").asInt()).as(key).isOne();
    }

    @Test
    void jobContinuesOnTheNodesOfOneReleaseAtATimeAndLosesNothing() throws Exception {
        var before = Baseline.classPath(Baseline.releases().getLast().jars(Artifact.EXAMPLES));
        var now = Baseline.classPath(Baseline.current(Artifact.EXAMPLES));
        try (var cluster = new ProcessCluster(NODES, folder, List.of(StreamCountNode.class.getName()))) {
            for (var node : NODES) {
                cluster.start(node, before);
            }
            var first = addToNewKey(cluster, "n0");
            assertCountedOnce(cluster, "n0", first);

            cluster.stop("n2");
            cluster.start("n2", now);
            var second = addToNewKey(cluster, "n0");
            assertCountedOnce(cluster, "n0", second);
            until(() -> ask(cluster, "n2", request("job_status"))
                    .path("notices")
                    .toString()
                    .contains("earlier release of Gyre"));

            cluster.stop("n1");
            cluster.start("n1", now);
            var third = addToNewKey(cluster, "n1");
            assertCountedOnce(cluster, "n1", third);

            cluster.stop("n0");
            cluster.start("n0", now);
            for (var key : List.of(first, second, third)) {
                assertCountedOnce(cluster, "n0", key);
            }
            until(() -> ask(cluster, "n0", request("job_status")).path("alive").size() == NODES.size());
        }
    }
}
