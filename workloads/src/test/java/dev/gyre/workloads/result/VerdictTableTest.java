package dev.gyre.workloads.result;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.core.checker.Keyed;
import dev.gyre.core.checker.RegisterModel;
import dev.gyre.core.checker.RegisterModel.Input;
import dev.gyre.core.checker.RegisterModel.Output;
import dev.gyre.core.checker.internal.References;
import dev.gyre.core.history.Operation;
import dev.gyre.workloads.engine.NetworkCounts;
import dev.gyre.workloads.engine.Problems;
import dev.gyre.workloads.engine.RunResult;
import dev.gyre.workloads.spec.Topology;
import dev.gyre.workloads.spec.WorkloadSpec;
import dev.gyre.workloads.spec.Workloads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class VerdictTableTest {
    private static final long MILLISECOND = 1_000_000;
    private static final Outcome<Output<JsonNode>> DONE = new Outcome.Ok<>(new RegisterModel.Done<>());

    private final List<Operation<Keyed<Long, Input<JsonNode>>, Output<JsonNode>>> history = new ArrayList<>();
    private final RunResult<?, ?> run = staleRead();
    private final Results results = Results.ofSweep(run, Optional.empty());

    @Test
    void violationIsAShortSentenceAboveItsOperations() {
        assertThat(results.sentences().getFirst()).isEqualTo("""
                Key 7: Not linearizable: read answered 1 (operation 3) is impossible in any order; after all \
                operations that completed before it, the state is 2 or 3.
                  operation 1  process 1  0.010000 s to 0.015000 s  write [7,2] → ok
                  operation 2  process 2  0.020000 s to ?           write [7,3] → unknown: 0 timeout: no reply
                  operation 3  process 3  0.030000 s to 0.035000 s  read [7,null] → [7,1]""");
    }

    @Test
    void resultMapKeepsTheWholeSentenceOnOneLine() {
        assertThat(Edn.write(results.map()))
                .contains(
                        "it was concurrent with write 3 (process 2, operation 2, invoked at 0.02 s, outcome unknown).\"");
    }

    @Test
    void acknowledgedWriteThatWasLostIsBlamed() {
        assertThat(Story.blames(run, results)).anyMatch(blame -> blame.invokedNanos() == 10 * MILLISECOND);
    }

    @Test
    void operationThatBeginsASentenceIsNamedToo() {
        assertThat(References.operationsIn("Operation 4 polled what operation 3 sent"))
                .containsExactly(3, 4);
    }

    private RunResult<?, ?> staleRead() {
        add(new RegisterModel.Write<>(IntNode.valueOf(1)), DONE);
        add(new RegisterModel.Write<>(IntNode.valueOf(2)), DONE);
        add(
                new RegisterModel.Write<>(IntNode.valueOf(3)),
                new Outcome.Unknown<>(new RpcError(ErrorCode.TIMEOUT, "no reply")));
        add(new RegisterModel.Read<>(), new Outcome.Ok<>(new RegisterModel.Value<>(IntNode.valueOf(1))));
        @SuppressWarnings("unchecked") // these are the types of lin-kv
        var linKv = (WorkloadSpec<Keyed<Long, Input<JsonNode>>, Output<JsonNode>>)
                Workloads.create("lin-kv", new Workloads.Settings(List.of("n0"), Topology.GRID))
                        .orElseThrow();
        return new RunResult<>(
                linKv, history, List.of(), new NetworkCounts(), new Problems(line -> {}), Optional.empty(), true);
    }

    private void add(Input<JsonNode> input, Outcome<Output<JsonNode>> outcome) {
        int index = history.size();
        long invokedNanos = 10 * MILLISECOND * index;
        history.add(new Operation<>(
                index, index, new Keyed<>(7L, input), invokedNanos, outcome, invokedNanos + 5 * MILLISECOND));
    }
}
