package dev.gyre.maelstrom.engine;

import dev.gyre.core.history.Operation;
import dev.gyre.maelstrom.workload.Workload;
import java.util.List;
import java.util.Optional;

/**
 * The result of a run.
 *
 * @param workload its workload
 * @param history the operations, in order of invocation
 * @param events the history as events, in order of time
 * @param counts messages
 * @param problems invalid replies
 * @param failure why the run was aborted; empty if it was not
 * @param hadMajority whether faults left a majority of the nodes for as long as it takes to serve
 */
public record RunResult<I, O>(
        Workload<I, O> workload,
        List<Operation<I, O>> history,
        List<HistoryEvent> events,
        NetworkCounts counts,
        Problems problems,
        Optional<RunFailure> failure,
        boolean hadMajority) {}
