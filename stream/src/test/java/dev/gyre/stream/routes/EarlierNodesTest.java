package dev.gyre.stream.routes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.stream.control.JobProblem;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the reading of responses that have no codes. The texts are those of the releases, and must not change. */
class EarlierNodesTest {
    private static RemoteJob answering(int status, String body) {
        JsonNode reply = Replies.ROUTES.toTree(RouteReply.json(status, body));
        return new RemoteJob(
                (message, timeout) -> CompletableFuture.completedFuture(new Outcome.Ok<>(reply)), Optional.empty());
    }

    private static String codeOfRefusal(String fields) {
        var job = answering(RouteReply.CONFLICT, "{\"type\":\"refused\",\"request\":\"r\"," + fields + "}");
        return job.problemOf(job.savepoint(Path.of("b")).join()).orElseThrow().code();
    }

    @Test
    void textDecidesOnlyIfARefusalHasNoCode() {
        var busy = "\"reason\":\"a savepoint is being written to /a: retry when it is finished\"";

        assertThat(codeOfRefusal(busy)).isEqualTo(JobProblem.SAVEPOINT_IN_PROGRESS.id());
        assertThat(codeOfRefusal(busy + ",\"problem\":\"later-code\"")).isEqualTo("later-code");
        assertThat(codeOfRefusal("\"reason\":\"something else\"")).isEqualTo(Problem.UNCLASSIFIED);
    }

    @Test
    void noticesBecomeUnclassifiedFindings() {
        var job = answering(RouteReply.OK, """
                {"type":"standing","request":"r","phase":"RUNNING","generation":1,"version":1,
                 "workers":[0],"alive":[0],"notices":["slow"]}""");

        assertThat(job.fetchStatus().join().orThrow().findings()).containsExactly(Problem.unclassified("slow"));
    }

    @Test
    void serverWithoutThePrefixIsRecognized() {
        assertThat(EarlierNodes.lacksPrefix(RouteReply.problem(404, "no endpoint at \"/job/status\"")))
                .isTrue();
        assertThat(EarlierNodes.lacksPrefix(RouteReply.problem(404, "no endpoint at \"/other\"")))
                .isFalse();
    }
}
