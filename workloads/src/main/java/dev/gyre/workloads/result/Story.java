package dev.gyre.workloads.result;

import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.core.checker.internal.References;
import dev.gyre.core.explain.Blame;
import dev.gyre.core.history.Operation;
import dev.gyre.workloads.engine.HistoryEvent;
import dev.gyre.workloads.engine.RunResult;
import dev.gyre.workloads.spec.WorkloadSpec;
import dev.gyre.workloads.text.Phrases;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The faults and operations that lead to a failure, in time order. A long run is cut down to the operations that its
 * verdict blames and the steps just before them.
 *
 * @param steps the steps to show
 * @param omittedAtEnd the number of steps that follow the last one shown
 * @param failedNanos the time at which the last blamed operation completed, or {@link Long#MAX_VALUE} if the failure
 *     came with the end of the run
 */
public record Story(List<Step> steps, int omittedAtEnd, long failedNanos) {
    /** The maximum number of steps, which fit on one screen with their verdict. A shrunk run usually has fewer. */
    private static final int STEPS_MAX = 12;

    private static final int VALUE_MAX = 80;

    /**
     * An operation, or the start or end of a fault.
     *
     * @param atNanos the time at which it began
     * @param operation the index by which verdicts name the operation, or empty for a fault
     * @param text such as {@code n0: read → [1]}
     * @param isBlamed whether the verdict concerns this operation
     * @param omittedBefore the number of steps left out between the previous step and this one
     */
    public record Step(long atNanos, OptionalInt operation, String text, boolean isBlamed, int omittedBefore) {}

    /** Returns whether a time lies between the beginning of this story and the failure. */
    public boolean covers(long atNanos) {
        boolean isFromStart = steps.isEmpty() || steps.getFirst().omittedBefore == 0;
        return (isFromStart || atNanos >= steps.getFirst().atNanos) && atNanos <= failedNanos;
    }

    /** Returns the story of a run that is not valid. */
    public static <I, O> Story of(RunResult<I, O> run, Results results) {
        var blamed = blamed(run, results);
        var all = new ArrayList<Step>();
        var operations = run.history().iterator();
        for (var event : run.events()) {
            if (event.isNemesis()) {
                all.add(new Step(event.atNanos(), OptionalInt.empty(), fault(event), false, 0));
            } else if (event.type() == HistoryEvent.Type.INVOKE
                    && !event.function().equals(HistoryEvent.CRASH)
                    && operations.hasNext()) {
                var operation = operations.next();
                int index = operation.index();
                all.add(new Step(
                        event.atNanos(), OptionalInt.of(index), describe(run, operation), blamed.contains(index), 0));
            }
        }
        var steps = new ArrayList<Step>();
        int next = 0;
        for (int position : shown(all)) {
            var step = all.get(position);
            steps.add(new Step(step.atNanos, step.operation, step.text, step.isBlamed, position - next));
            next = position + 1;
        }
        long failedNanos = run.history().stream()
                .filter(operation -> run.failure().isEmpty() && blamed.contains(operation.index()))
                .mapToLong(Operation::completedNanos)
                .max()
                .orElse(Long.MAX_VALUE);
        return new Story(steps, all.size() - next, failedNanos);
    }

    /**
     * Returns the operations that a verdict concerns: those that it names, the first of a kind that was never served,
     * those that a failed node was serving, or the last one before a livelock.
     */
    public static <I, O> SortedSet<Integer> blamed(RunResult<I, O> run, Results results) {
        var verdict = results.sentences().getFirst();
        if (run.failure().isPresent()) {
            var node = run.failure().get().node();
            if (node.isEmpty() && !run.history().isEmpty()) {
                return new TreeSet<>(List.of(run.history().getLast().index()));
            }
            return new TreeSet<>(run.history().stream()
                    .filter(FailureContext::isAbandoned)
                    .filter(operation ->
                            run.nodeOf(operation.process()).orElse(node).equals(node))
                    .map(Operation::index)
                    .toList());
        }
        var named = References.operationsIn(verdict);
        run.history().stream()
                .filter(operation ->
                        verdict.equals(Findings.neverServed(run.workload().function(operation.input()))))
                .findFirst()
                .ifPresent(operation -> named.add(operation.index()));
        return named;
    }

    /** Returns the positions of the blamed steps and, as far as there is room, of those around the last of them. */
    private static SortedSet<Integer> shown(List<Step> all) {
        var shown = new TreeSet<Integer>();
        for (int i = 0; i < all.size() && shown.size() < STEPS_MAX; i++) {
            if (all.get(i).isBlamed) {
                shown.add(i);
            }
        }
        int last = shown.isEmpty() ? all.size() - 1 : shown.last();
        for (int i = last; i >= 0 && shown.size() < STEPS_MAX; i--) {
            shown.add(i);
        }
        for (int i = last + 1; i < all.size() && shown.size() < STEPS_MAX; i++) {
            shown.add(i);
        }
        return shown;
    }

    private static String fault(HistoryEvent event) {
        return event.startsFault()
                ? "fault: " + event.fault() + " " + event.value().asText()
                : "healed: " + event.fault();
    }

    private static <I, O> String describe(RunResult<I, O> run, Operation<I, O> operation) {
        return run.nodeOf(operation.process()).orElse("process " + operation.process()) + ": "
                + describe(run.workload(), operation);
    }

    /** Returns the request and the answer of an operation, such as {@code read → [1]}. */
    static <I, O> String describe(WorkloadSpec<I, O> workload, Operation<I, O> operation) {
        var input = workload.inputValue(operation.input());
        var answer = switch (operation.outcome()) {
            case Outcome.Ok<O>(O output) -> {
                var value = workload.outputValue(operation.input(), output);
                yield value.isNull() || value.equals(input) ? "ok" : fitted(value);
            }
            case Outcome.Failed<O>(RpcError error) -> "failed: " + fitted(String.valueOf(error.getMessage()));
            case Outcome.Unknown<O>(RpcError error) ->
                FailureContext.isAbandoned(operation)
                        ? "no reply before the run was aborted"
                        : "unknown: " + fitted(String.valueOf(error.getMessage()));
        };
        return workload.function(operation.input()) + (input.isNull() ? "" : " " + fitted(input)) + " → " + answer;
    }

    private static String fitted(Object value) {
        return Phrases.fitted(value.toString(), VALUE_MAX);
    }

    /** Returns the operations that the verdict of a run names. An aborted run has failed at its end instead. */
    public static List<Blame> blames(RunResult<?, ?> run, Results results) {
        var indexes = blamed(run, results);
        var named = run.history().stream()
                .filter(operation -> run.failure().isEmpty() && indexes.contains(operation.index()))
                .toList();
        return Blame.of(named, operation -> run.nodeOf(operation.process()).orElse(""));
    }

    /** Returns the sentences to show above the steps of a run, which replace a checker's context. */
    public static List<String> briefly(RunResult<?, ?> run, Results results) {
        return run.failure().isEmpty() && run.stall().isEmpty()
                ? results.sentences().subList(0, 1)
                : results.sentences();
    }
}
