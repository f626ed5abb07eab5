package dev.gyre.workloads.result;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.core.checker.Validity;
import dev.gyre.core.history.Operation;
import dev.gyre.core.simulation.Letter;
import dev.gyre.workloads.engine.HistoryEvent;
import dev.gyre.workloads.engine.NetworkCounts;
import dev.gyre.workloads.engine.NodeEvent.Line;
import dev.gyre.workloads.engine.Problems;
import dev.gyre.workloads.engine.RunFailure;
import dev.gyre.workloads.engine.RunResult;
import dev.gyre.workloads.json.Json;
import dev.gyre.workloads.spec.Topology;
import dev.gyre.workloads.spec.WorkloadSpec;
import dev.gyre.workloads.spec.Workloads;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ResultsTest {
    private static final JsonNode TEXT = TextNode.valueOf("Please echo 1");

    @Test
    void aGoodRunHasAllOfMaelstromsKeys() {
        var results = Results.of(run(Optional.empty(), ok(TEXT), ok(TEXT)), Optional.empty());

        assertThat(results.validity()).isEqualTo(Validity.VALID);
        assertThat(results.map().keySet())
                .containsExactly(
                        "perf", "timeline", "exceptions", "stats", "availability", "net", "workload", "valid?");
        assertThat(part(results, "stats"))
                .contains(":count 2", ":ok-count 2", ":fail-count 0", ":info-count 0", ":by-f {:echo {:valid? true");
        assertThat(part(results, "net"))
                .contains(":all {:send-count 3", ":recv-count 2", ":msg-count 3", ":msgs-per-op 1.5")
                .contains(":servers {:send-count 1, :recv-count 0, :msg-count 1, :msgs-per-op 0.5}")
                .contains(":clients {:send-count 2, :recv-count 2, :msg-count 2}");
    }

    @Test
    void aWrongReplyIsToldFirst() {
        var results = Results.of(run(Optional.empty(), ok(TEXT), ok(TextNode.valueOf("no"))), Optional.empty());

        assertThat(results.validity()).isEqualTo(Validity.INVALID);
        assertThat(results.sentences().getFirst()).contains("Please echo 1");
        assertThat(results.map().get("valid?")).isEqualTo(false);
    }

    @Test
    void aKindThatWasNeverServedMakesTheRunInvalid() {
        var results = Results.of(run(Optional.empty(), unknown(), unknown()), Optional.empty());

        assertThat(results.validity()).isEqualTo(Validity.INVALID);
        assertThat(results.sentences()).anyMatch(it -> it.equals("No echo operation succeeded."));
    }

    @Test
    void errorsAreToldOnceWithTheirCountInTheWordsOfTheNode() {
        var full = new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, "disk 7 is full");
        var other = new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, "disk 8 is full");
        var results = Results.of(
                run(Optional.empty(), unknown(), new Outcome.Failed<>(full), new Outcome.Failed<>(other)),
                Optional.empty());

        assertThat(results.sentences())
                .endsWith(
                        "No echo operation succeeded.",
                        "Operations ended with these errors:\n  2 × 11 temporarily-unavailable: disk {7, 8} is full\n"
                                + "  1 × 0 timeout");
        assertThat(part(results, "errors")).contains("disk {7, 8} is full\" 2");
    }

    @Test
    void runWithoutAMajorityIsUnknownAndSaysSo() {
        var run = run(Optional.empty(), unknown());
        var cutOff = new RunResult<>(
                run.workload(), run.history(), run.events(), run.counts(), run.problems(), run.failure(), false);

        var results = Results.of(cutOff, Optional.empty());
        assertThat(results.validity()).isEqualTo(Validity.UNKNOWN);
        assertThat(results.sentences().getFirst()).startsWith("The faults never left a majority");

        var again = Results.again(run.workload(), run.history(), Optional.empty(), results.map());
        assertThat(again.validity()).isEqualTo(Validity.UNKNOWN);
        assertThat(again.sentences()).isEqualTo(results.sentences());
    }

    @Test
    void faultsAroundTheOperationThatFailedAreNamed() {
        var run = run(Optional.empty(), ok(TEXT), ok(TextNode.valueOf("no")));
        var events = List.of(
                fault(0, "start-pause", "[n2]"),
                fault(0, "stop-pause", ""),
                fault(1, "start-kill", "[n0 n1]"),
                fault(2, "stop-kill", ""));
        var struck = new RunResult<>(
                run.workload(), run.history(), events, run.counts(), run.problems(), Optional.empty(), true);

        assertThat(Results.of(struck, Optional.empty()).sentences().get(1))
                .isEqualTo("Faults from 0.000 s to 0.000 s: kill [n0 n1] (from 0.000 s to 0.000 s).");
    }

    private static HistoryEvent fault(long atNanos, String function, String what) {
        return new HistoryEvent(
                atNanos,
                HistoryEvent.Type.INFO,
                HistoryEvent.NEMESIS,
                function,
                TextNode.valueOf(what),
                Optional.empty());
    }

    @Test
    void availabilityIsJudgedOnlyOnDemand() {
        var run = run(Optional.empty(), ok(TEXT), ok(TEXT), ok(TEXT), unknown());

        assertThat(Results.of(run, Optional.empty()).validity()).isEqualTo(Validity.VALID);
        assertThat(Results.of(run, Optional.of(new Availability(0.75))).validity())
                .isEqualTo(Validity.VALID);
        var total = Results.of(run, Optional.of(new Availability(1)));
        assertThat(total.validity()).isEqualTo(Validity.INVALID);
        assertThat(total.sentences()).anyMatch(it -> it.contains("0.75"));
        assertThat(part(total, "availability")).isEqualTo("{:valid? false, :ok-fraction 0.75}");
    }

    @Test
    void availabilityIsAFraction() {
        assertThatThrownBy(() -> new Availability(1.1)).hasMessageContaining("0 to 1");
        assertThatThrownBy(() -> new Availability(Double.NaN)).hasMessageContaining("0 to 1");
    }

    @Test
    void aRunThatBrokeOffIsInvalidAndTellsLineAndLog() {
        var failure = new RunFailure(
                RunFailure.Kind.INVALID_LINE,
                "n2",
                "Line 3 of node n2's output is not JSON",
                Optional.of(new Line(3, "Got it!")),
                List.of("last", "words"));
        var results = Results.of(run(Optional.of(failure), ok(TEXT)), Optional.empty());

        assertThat(results.validity()).isEqualTo(Validity.INVALID);
        assertThat(results.sentences())
                .containsExactly(
                        "Line 3 of node n2's output is not JSON.",
                        "The line is: Got it!",
                        "The last lines in the log of n2:\n  last\n  words");
        assertThat(part(results, "failure")).contains(":node \"n2\"", ":line-number 3", ":line \"Got it!\"");
        assertThat(part(results, "workload")).contains(":valid? :unknown");
    }

    private static String part(Results results, String key) {
        return Edn.write(Objects.requireNonNull(results.map().get(key)));
    }

    private static Outcome<JsonNode> ok(JsonNode reply) {
        return new Outcome.Ok<>(reply);
    }

    private static Outcome<JsonNode> unknown() {
        return new Outcome.Unknown<>(new RpcError(ErrorCode.TIMEOUT, ""));
    }

    @SafeVarargs
    private static RunResult<JsonNode, JsonNode> run(Optional<RunFailure> failure, Outcome<JsonNode>... outcomes) {
        var usual = new Workloads.Settings(List.of("n0"), Topology.GRID);
        var mayBeDown = new Workloads.Settings(
                usual.nodes(), usual.topology(), new Workloads.Clients(1, 1, 0), usual.keys(), usual.models());
        @SuppressWarnings("unchecked") // Echo asks and answers JSON.
        var echo = (WorkloadSpec<JsonNode, JsonNode>)
                Workloads.create("echo", mayBeDown).orElseThrow();
        var history = new ArrayList<Operation<JsonNode, JsonNode>>();
        for (var outcome : outcomes) {
            history.add(new Operation<>(history.size(), 0, TEXT, history.size(), outcome, history.size() + 1L));
        }
        var counts = new NetworkCounts();
        counts.sent(letter("c0", "n0"));
        counts.received(letter("c0", "n0"));
        counts.sent(letter("n0", "c0"));
        counts.received(letter("n0", "c0"));
        counts.sent(letter("n0", "n1"));
        return new RunResult<>(echo, history, List.of(), counts, new Problems(line -> {}), failure, true);
    }

    private static Letter letter(String src, String dest) {
        return Letter.ofBody(src, dest, Json.body("hi"));
    }
}
