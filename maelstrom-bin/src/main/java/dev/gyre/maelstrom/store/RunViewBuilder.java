package dev.gyre.maelstrom.store;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.core.history.Operation;
import dev.gyre.maelstrom.report.FaultWindow;
import dev.gyre.maelstrom.report.OperationView;
import dev.gyre.maelstrom.report.OperationView.Kind;
import dev.gyre.workloads.engine.HistoryEvent;
import dev.gyre.workloads.engine.RunResult;
import dev.gyre.workloads.result.FaultSpan;
import dev.gyre.workloads.spec.WorkloadSpec;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.stream.Collectors;

/** Converts a run to the views that its report displays. */
final class RunViewBuilder {
    private static final String NANOS = "-nanos";

    private RunViewBuilder() {}

    /** Returns settings as text, with durations in seconds. */
    static SequencedMap<String, String> facts(SequencedMap<String, Object> settings) {
        var facts = new LinkedHashMap<String, String>();
        settings.forEach((name, value) -> {
            if (name.endsWith(NANOS) && value instanceof Long nanos) {
                var seconds = BigDecimal.valueOf(nanos, 9).stripTrailingZeros();
                facts.put(name.substring(0, name.length() - NANOS.length()), seconds.toPlainString() + " s");
            } else if (value instanceof List<?> list) {
                facts.put(
                        name,
                        list.isEmpty()
                                ? "none"
                                : list.stream().map(String::valueOf).collect(Collectors.joining(" ")));
            } else {
                facts.put(name, value.toString());
            }
        });
        return facts;
    }

    static <I, O> List<OperationView> operations(RunResult<I, O> run) {
        return run.history().stream()
                .map(operation -> view(run.workload(), operation))
                .toList();
    }

    private static <I, O> OperationView view(WorkloadSpec<I, O> workload, Operation<I, O> operation) {
        var input = operation.input();
        return new OperationView(
                operation.process(),
                workload.function(input),
                text(workload.inputValue(input)),
                operation.invokedNanos(),
                operation.completedNanos(),
                switch (operation.outcome()) {
                    case Outcome.Ok<O>(O output) ->
                        new OperationView.Result(Kind.OK, text(workload.outputValue(input, output)));
                    case Outcome.Failed<O>(RpcError error) -> new OperationView.Result(Kind.FAILED, text(error));
                    case Outcome.Unknown<O>(RpcError error) -> new OperationView.Result(Kind.UNKNOWN, text(error));
                });
    }

    /** Returns the period of each fault. */
    static List<FaultWindow> faults(List<HistoryEvent> events) {
        return FaultSpan.of(events).stream()
                .map(span -> new FaultWindow(
                        span.name() + span.stop().map(RunViewBuilder::outcome).orElse(""),
                        span.start().atNanos(),
                        span.untilNanos()))
                .toList();
    }

    /** Returns the outcome of a fault that has one, such as a rescale, as a suffix for its name. */
    private static String outcome(HistoryEvent stop) {
        String text = text(stop.value());
        return (text.isEmpty() ? "" : ": " + text)
                + stop.error().map(error -> " (" + error + ")").orElse("");
    }

    private static String text(JsonNode value) {
        return value.isNull() ? "" : value.isTextual() ? value.textValue() : value.toString();
    }

    private static String text(RpcError error) {
        return String.valueOf(error.getMessage());
    }
}
