package dev.gyre.stream.node;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Problem;
import dev.gyre.core.health.Finding;
import dev.gyre.core.health.Health;
import dev.gyre.core.health.Severity;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.control.JobProblem;
import java.util.List;
import java.util.Optional;

/** The notices about the health of a node, and about the nodes that its job lacks. */
final class NodeHealth {
    private final NodeContext<?, ?> node;
    private final ControlState state;

    NodeHealth(NodeContext<?, ?> node, ControlState state) {
        this.node = node;
        this.state = state;
    }

    /** Returns the problems of this node that need an operator, such as a stalled disk or an expiring certificate. */
    List<Problem> problems() {
        return Health.of(node).findings(Severity.WARNING).stream()
                .map(Finding::problem)
                .toList();
    }

    /** Returns a notice if there are too few nodes for the desired number of workers. */
    Optional<Problem> shortage() {
        int available = state.eligible().size();
        int desired = state.desiredWorkers().orElse(0);
        if (available >= desired || state.phase() == JobPhase.SUSPENDED || state.phase() == JobPhase.COMPLETE) {
            return Optional.empty();
        }
        var shortage = "only " + available + " of the desired " + desired + " workers are available. ";
        return Optional.of(JobProblem.TOO_FEW_WORKERS.problem(shortage
                + (state.hasRun()
                        ? "The job grows when more nodes return or are added"
                        : "The job starts when all are")));
    }
}
