package dev.gyre.compatibility;

import static dev.gyre.compatibility.StdioCluster.NODES;
import static dev.gyre.compatibility.StdioCluster.isOfType;
import static dev.gyre.compatibility.StdioCluster.request;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.Outcome;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.control.Request;
import dev.gyre.stream.handle.JobStatus;
import dev.gyre.stream.routes.RemoteJob;
import dev.gyre.testsupport.Needs;
import dev.gyre.testsupport.Program;
import dev.gyre.testsupport.ReleaseCheck;
import dev.gyre.testsupport.Slow;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Upgrades the nodes of a running job one by one, and checks that every record was counted once. */
@Timeout(600)
@Needs(Program.GIT)
class JobUpgradeTest {
    /** The stored format of the first release whose jobs can be upgraded while they run. */
    private static final int FIRST_FORMAT = 7;

    /** The stored format of the first release whose jobs the current client can control. */
    private static final int FIRST_CONTROLLED_FORMAT = 13;

    private final List<String> keys = new ArrayList<>();
    private int attempts;

    @TempDir
    private Path folder = Path.of("");

    @Slow
    @ParameterizedTest
    @MethodSource("dev.gyre.compatibility.Release#recent")
    void jobOfARecentReleaseContinuesAndCountsEachRecordOnce(Release release) throws Exception {
        upgrade(release);
    }

    @ReleaseCheck
    @ParameterizedTest
    @MethodSource("earlierReleases")
    void jobOfAnEarlierReleaseContinuesAndCountsEachRecordOnce(Release release) throws Exception {
        upgrade(release);
    }

    static List<Release> earlierReleases() {
        return Release.since(FIRST_FORMAT).stream()
                .filter(release -> !Release.recent().contains(release))
                .toList();
    }

    private void upgrade(Release release) throws Exception {
        try (var cluster = new StdioCluster(release, HostedProgram.STREAM_COUNT, folder)) {
            cluster.startReleased();
            addAndCount(cluster, "n0");
            // The next snapshot may have begun before the add. The one after it has state for the new nodes to restore.
            long snapshot = awaitStatus(cluster, "n0", "it has a status", status -> true)
                    .path("snapshot")
                    .asLong();
            awaitStatus(
                    cluster,
                    "n0",
                    "the release has taken a snapshot",
                    status -> status.path("snapshot").asLong() >= snapshot + 2);

            if (release.sample().format() >= FIRST_CONTROLLED_FORMAT) {
                controlWithTheCurrentClient(cluster);
            }

            cluster.upgradeAndConnect("n2");
            addAndCount(cluster, "n0");
            if (release.sample().format() == FIRST_FORMAT) {
                awaitStatus(
                        cluster,
                        "n2",
                        "the new node reports why it gets no work",
                        status -> status.path("findings").findValuesAsText("code").stream()
                                .anyMatch(
                                        List.of(JobProblem.JOB_LEADER_OUTDATED.id(), JobProblem.PROGRAM_DIFFERS.id())
                                                ::contains));
            }

            if (release.sample().format() == Release.FORMAT_OF_0_3) {
                reportDamageToTheRelease(cluster);
                suspendThroughTheNewNode(cluster);
            }

            cluster.upgradeAndConnect("n1");
            add(cluster, "n1");
            // A known defect: a new leader may give the job to the last node of that release, which cannot decode the
            // leader's entries. The job then makes no progress until that node is upgraded too.
            if (release.sample().format() != FIRST_FORMAT) {
                assertEachKeyCountedOnce(cluster, "n1");
            }

            cluster.upgradeAndConnect("n0");
            addAndCount(cluster, "n0");
            awaitStatus(
                    cluster,
                    "n0",
                    "all nodes are alive",
                    status -> status.path("alive").size() == NODES.size());
        }
    }

    /** Checks the client of the operator and of the {@code job} command against the nodes of a release. */
    private static void controlWithTheCurrentClient(StdioCluster cluster) {
        var job = new RemoteJob(
                (message, timeout) -> CompletableFuture.completedFuture(new Outcome.Ok<>(cluster.monitor()
                        .until(
                                "n0 answers " + message,
                                () -> cluster.call("n0", message),
                                reply -> !reply.isMissingNode()))),
                Optional.empty());
        var status = cluster.monitor()
                .until("n0 has a leader", () -> job.fetchStatus().join().orThrow(), JobStatus::hasQuorum);
        assertThat(status.aliveNodes()).isSubsetOf(NODES).contains("n0");
        assertThat(job.fetchMetrics().join().orThrow().snapshots().completed()).isPositive();
        cluster.monitor()
                .until(
                        "the job refuses to resume",
                        () -> job.resume().join(),
                        answer -> answer instanceof Answer.Refused);
    }

    /** Checks that nodes which do not know the report keep working. */
    private void reportDamageToTheRelease(StdioCluster cluster) {
        var report = request("job_snapshot_damaged").put("snapshot", 1).put("reason", "checksum mismatch");
        report.putArray("objects").add("snapshot-1");
        for (var node : List.of("n0", "n1")) {
            assertThat(cluster.callUntil(node, report, "error").path("code").asInt())
                    .isEqualTo(10);
            addAndCount(cluster, node);
        }
    }

    /** Checks that workers which cannot be asked about their sinks neither block nor fail a suspension. */
    private void suspendThroughTheNewNode(StdioCluster cluster) {
        var suspended = askUntil(cluster, "suspend", "done");
        assertThat(suspended.path("detail").asText()).containsAnyOf("n0", "n1");
        askUntil(cluster, "snapshot_now", "refused");
        var rewind = request("asked")
                .<ObjectNode>set(
                        "request",
                        request("resume").put("id", Request.Resume.from(1, "r").id()));
        assertThat(cluster.callUntil("n2", rewind, "answered").path("problem").asText())
                .isEqualTo(JobProblem.WORKER_UNAVAILABLE.id());
        // If the reply to a resumption is late, its repetition is refused.
        askUntil(cluster, "resume", "done", "refused");
    }

    private JsonNode askUntil(StdioCluster cluster, String type, String... answers) {
        return cluster.monitor()
                .until(
                        "n2 answers " + type,
                        () -> cluster.call(
                                        "n2",
                                        request("asked")
                                                .set("request", request(type).put("id", "r" + ++attempts)))
                                .path("answer"),
                        answer -> List.of(answers).contains(answer.path("type").asText()));
    }

    private void addAndCount(StdioCluster cluster, String node) {
        add(cluster, node);
        assertEachKeyCountedOnce(cluster, node);
    }

    /** Adds 1 to a new key. */
    private void add(StdioCluster cluster, String node) {
        // An add without a reply may still take effect, so each attempt has a key of its own.
        cluster.monitor()
                .until(
                        node + " accepts an add",
                        () -> cluster.call(
                                node,
                                request("add").put("key", "key " + ++attempts).put("value", 1)),
                        reply -> isOfType(reply, "add_ok"));
        keys.add("key " + attempts);
    }

    private void assertEachKeyCountedOnce(StdioCluster cluster, String node) {
        for (var key : keys) {
            var total = cluster.callUntil(node, request("total").put("key", key), "total_ok");
            assertThat(total.path("value").asInt())
                    .as("the total of %s at %s", key, node)
                    .isOne();
        }
    }

    private static JsonNode awaitStatus(StdioCluster cluster, String node, String goal, Predicate<JsonNode> condition) {
        return cluster.monitor()
                .until(
                        goal,
                        () -> cluster.call(node, request("job_status")),
                        status -> isOfType(status, "job_status_ok") && condition.test(status));
    }
}
