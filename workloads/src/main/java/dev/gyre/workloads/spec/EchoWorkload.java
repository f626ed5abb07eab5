package dev.gyre.workloads.spec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.checker.EchoChecker;
import dev.gyre.core.history.Operation;
import dev.gyre.workloads.json.Json;
import dev.gyre.workloads.spec.Session.Step;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The {@code echo} workload: a node must return what it receives. As in Maelstrom, every request must be answered,
 * unless the faults may take nodes down.
 */
final class EchoWorkload implements WorkloadSpec<JsonNode, JsonNode> {
    private static final ReplySchema ECHO_OK = ReplySchema.of("echo_ok", "echo", ReplySchema.Kind.ANYTHING);
    private static final int TEXTS = 128;

    private final boolean nodesStayUp;

    EchoWorkload(boolean nodesStayUp) {
        this.nodesStayUp = nodesStayUp;
    }

    @Override
    public Generator<JsonNode> generator(RandomGenerator random) {
        return worker -> Optional.of(TextNode.valueOf("Please echo " + random.nextInt(TEXTS)));
    }

    @Override
    public Session<JsonNode, JsonNode> session() {
        return text -> Step.call(Json.body("echo").set("echo", text), ECHO_OK, reply -> reply.required("echo"));
    }

    @Override
    public String function(JsonNode input) {
        return "echo";
    }

    @Override
    public JsonNode inputValue(JsonNode input) {
        return input;
    }

    @Override
    public JsonNode outputValue(JsonNode input, JsonNode output) {
        return output;
    }

    @Override
    public JsonNode readInput(StoredHistoryEvent invocation) {
        return invocation.value();
    }

    @Override
    public JsonNode readOutput(JsonNode input, StoredHistoryEvent answer) {
        // Maelstrom keeps the whole reply.
        return answer.value().path("echo").isMissingNode()
                ? answer.value()
                : answer.value().path("echo");
    }

    @Override
    public CheckResult check(List<Operation<JsonNode, JsonNode>> history) {
        return EchoChecker.check(
                nodesStayUp ? history.stream().map(EchoWorkload::due).toList() : history);
    }

    private static Operation<JsonNode, JsonNode> due(Operation<JsonNode, JsonNode> operation) {
        return operation.outcome() instanceof Outcome.Unknown<JsonNode>(RpcError error)
                ? CheckerOperationMapper.with(operation, operation.input(), new Outcome.Failed<>(error))
                : operation;
    }
}
