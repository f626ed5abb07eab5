package dev.gyre.workloads.spec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.checker.UniqueIdsChecker;
import dev.gyre.core.history.Operation;
import dev.gyre.workloads.json.Json;
import dev.gyre.workloads.spec.Session.Step;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The {@code unique-ids} workload: no id may be returned twice. */
final class UniqueIdsWorkload implements WorkloadSpec<UniqueIdsWorkload.Generate, JsonNode> {
    private static final ReplySchema GENERATE_OK = ReplySchema.of("generate_ok", "id", ReplySchema.Kind.ANYTHING);

    /** Requests an id. */
    record Generate() {}

    @Override
    public Generator<Generate> generator(RandomGenerator random) {
        return worker -> Optional.of(new Generate());
    }

    @Override
    public Session<Generate, JsonNode> session() {
        return input -> Step.call(Json.body("generate"), GENERATE_OK, reply -> reply.required("id"));
    }

    @Override
    public String function(Generate input) {
        return "generate";
    }

    @Override
    public JsonNode inputValue(Generate input) {
        return NullNode.getInstance();
    }

    @Override
    public JsonNode outputValue(Generate input, JsonNode output) {
        return output;
    }

    @Override
    public Generate readInput(StoredHistoryEvent invocation) {
        return new Generate();
    }

    @Override
    public JsonNode readOutput(Generate input, StoredHistoryEvent answer) {
        return answer.value();
    }

    @Override
    public CheckResult check(List<Operation<Generate, JsonNode>> history) {
        return UniqueIdsChecker.check(history);
    }
}
