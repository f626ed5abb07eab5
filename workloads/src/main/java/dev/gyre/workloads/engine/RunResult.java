package dev.gyre.workloads.engine;

import dev.gyre.core.harness.RecoveryCheck;
import dev.gyre.core.history.Operation;
import dev.gyre.workloads.spec.WorkloadSpec;
import java.util.List;
import java.util.Optional;

/**
 * Everything that a finished run recorded.
 *
 * @param workload the workload
 * @param history the operations, in order of invocation
 * @param events the history as events, in time order
 * @param counts the message counts
 * @param problems the malformed replies
 * @param failure why the run was aborted, or empty if it was not
 * @param hadMajority whether the faults left a majority of the nodes working for long enough to serve requests
 * @param workerNodes the node to which each worker sent its requests, or an empty list if that is not known
 * @param stall describes the nodes that did not serve again at the end, if there are any
 * @param faults the faults that were injected
 */
public record RunResult<I, O>(
        WorkloadSpec<I, O> workload,
        List<Operation<I, O>> history,
        List<HistoryEvent> events,
        NetworkCounts counts,
        Problems problems,
        Optional<RunFailure> failure,
        boolean hadMajority,
        List<String> workerNodes,
        Optional<RecoveryCheck.Violation> stall,
        FaultCounts faults) {
    /** Creates a result that has only a history, and does not say which nodes received its operations. */
    public RunResult(
            WorkloadSpec<I, O> workload,
            List<Operation<I, O>> history,
            List<HistoryEvent> events,
            NetworkCounts counts,
            Problems problems,
            Optional<RunFailure> failure,
            boolean hadMajority) {
        this(
                workload,
                history,
                events,
                counts,
                problems,
                failure,
                hadMajority,
                List.of(),
                Optional.empty(),
                FaultCounts.NONE);
    }

    /** Returns the node to which a logical process sent its requests, if that is known. */
    public Optional<String> nodeOf(int process) {
        return workerNodes.isEmpty() ? Optional.empty() : Optional.of(workerNodes.get(process % workerNodes.size()));
    }

    /** Returns the explanation if the run was aborted because the test names a fault that its nodes do not support. */
    public Optional<String> wrongCall() {
        return failure.filter(it -> it.kind() == RunFailure.Kind.UNSUPPORTED_FAULT)
                .map(RunFailure::sentence);
    }
}
