package dev.gyre.workloads.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.core.history.Operation;
import dev.gyre.core.nemesis.Nemesis;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.workloads.spec.WorkloadSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Records the history: as operations for checkers, and as events for people and files. */
final class HistoryRecorder<I, O> {
    private final Timeline timeline;
    private final WorkloadSpec<I, O> workload;
    private final List<Operation<I, O>> completed = new ArrayList<>();
    private final SequencedMap<Integer, Open<I>> open = new TreeMap<>();
    private final Consumer<HistoryEvent> observer;
    private final List<HistoryEvent> events = new ArrayList<>();
    private int invoked;
    private int ok;
    private int failed;
    private int unknown;

    /** An operation that has been invoked and has not completed. */
    record Open<I>(int index, int process, I input, long invokedNanos) {}

    /** Creates a recorder that passes each event to {@code observer}. */
    HistoryRecorder(Timeline timeline, WorkloadSpec<I, O> workload, Consumer<HistoryEvent> observer) {
        this.timeline = timeline;
        this.workload = workload;
        this.observer = observer;
    }

    private void add(HistoryEvent event) {
        events.add(event);
        observer.accept(event);
    }

    Open<I> invoke(int process, I input) {
        var operation = new Open<>(invoked++, process, input, timeline.nowNanos());
        open.put(operation.index, operation);
        inputEvent(HistoryEvent.Type.INVOKE, operation, Optional.empty());
        return operation;
    }

    void complete(Open<I> operation, Outcome<O> outcome) {
        open.remove(operation.index);
        completed.add(new Operation<>(
                operation.index,
                operation.process,
                operation.input,
                operation.invokedNanos,
                outcome,
                timeline.nowNanos()));
        switch (outcome) {
            case Outcome.Ok<O>(O output) -> {
                ok++;
                var value = workload.outputValue(operation.input, output);
                event(HistoryEvent.Type.OK, operation, value, Optional.empty(), workload.outputDetails(output));
            }
            case Outcome.Failed<O>(RpcError error) -> {
                failed++;
                inputEvent(HistoryEvent.Type.FAIL, operation, Optional.ofNullable(error.getMessage()));
            }
            case Outcome.Unknown<O>(RpcError error) -> {
                unknown++;
                inputEvent(HistoryEvent.Type.INFO, operation, Optional.ofNullable(error.getMessage()));
            }
        }
    }

    /** Records that a client was replaced between two operations. That is not an operation, but is shown in reports. */
    void crash(int process) {
        for (var type : List.of(HistoryEvent.Type.INVOKE, HistoryEvent.Type.INFO)) {
            add(new HistoryEvent(
                    timeline.nowNanos(),
                    type,
                    Integer.toString(process),
                    HistoryEvent.CRASH,
                    NullNode.getInstance(),
                    Optional.empty()));
        }
    }

    /** Completes all pending operations with an unknown outcome. */
    void abandon() {
        for (var operation : List.copyOf(open.values())) {
            complete(operation, new Outcome.Unknown<>(new RpcError(ErrorCode.TIMEOUT, RunFailure.ABANDONED)));
        }
    }

    void nemesis(Nemesis.Step step) {
        String function = (step.begins() ? "start-" : "stop-") + step.fault();
        add(new HistoryEvent(
                timeline.nowNanos(),
                HistoryEvent.Type.INFO,
                HistoryEvent.NEMESIS,
                function,
                TextNode.valueOf(step.description()),
                step.error()));
    }

    /** Records an event that has no result, and therefore carries the input. */
    private void inputEvent(HistoryEvent.Type type, Open<I> operation, Optional<String> error) {
        event(type, operation, workload.inputValue(operation.input), error, workload.inputDetails(operation.input));
    }

    private void event(
            HistoryEvent.Type type, Open<I> operation, JsonNode value, Optional<String> error, ObjectNode details) {
        String process = Integer.toString(operation.process);
        String function = workload.function(operation.input);
        add(new HistoryEvent(timeline.nowNanos(), type, process, function, value, error, details));
    }

    /** Returns the completed operations in order of invocation. */
    List<Operation<I, O>> history() {
        var result = new ArrayList<>(completed);
        result.sort((a, b) -> Integer.compare(a.index(), b.index()));
        return result;
    }

    List<HistoryEvent> events() {
        return events;
    }

    Progress.Counts counts() {
        return new Progress.Counts(invoked, ok, failed, unknown);
    }
}
