package dev.gyre.stream.node;

import dev.gyre.core.NodeContext;
import dev.gyre.core.health.Finding;
import dev.gyre.core.health.Health;
import dev.gyre.core.health.Severity;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.control.ProgramVerdict;
import java.util.List;
import java.util.Optional;

/** The readiness of one node of a cluster, and the notices about what the job lacks. */
final class NodeHealth {
    private final NodeContext<?, ?> node;
    private final String component;
    private final ControlState state;
    private final WorkerSupervisor supervisor;
    private final LeaderWatch leader;
    private Optional<String> reported = Optional.empty();

    /** Whether the job has had this node's program. Its replacement does not make the node unready. */
    private boolean wasCurrent;

    NodeHealth(
            NodeContext<?, ?> node,
            String component,
            ControlState state,
            WorkerSupervisor supervisor,
            LeaderWatch leader) {
        this.node = node;
        this.component = component;
        this.state = state;
        this.supervisor = supervisor;
        this.leader = leader;
    }

    /** Reports to the host whether the node is ready, if that has changed. */
    void update() {
        var obstacle = obstacle();
        if (!obstacle.equals(reported)) {
            reported = obstacle;
            obstacle.ifPresentOrElse(
                    reason -> node.monitoring().notReady(component, reason),
                    () -> node.monitoring().ready(component));
        }
    }

    private Optional<String> obstacle() {
        if (supervisor.isLeaving()) {
            return Optional.of("the node is draining");
        }
        if (!leader.hasQuorum()) {
            return Optional.of("the node knows no leader");
        }
        if (!supervisor.isRegistered()) {
            return isolation().or(() -> Optional.of("the node's worker is not registered yet"));
        }
        if (supervisor.hasUnsavedStart()) {
            return Optional.of("no snapshot has the starting positions of the sources yet");
        }
        int worker = supervisor.id();
        var program = ProgramStatus.stateOf(worker, state);
        wasCurrent |= state.hasCurrentProgram(worker) && state.hasSnapshotProgram(worker);
        if (wasCurrent) {
            return Optional.empty();
        }
        return program.equals(ProgramStatus.CHECKING)
                ? Optional.of("the node is checking its program against the last snapshot")
                : state.verdict(worker)
                        .flatMap(ProgramVerdict::refusal)
                        .map(reason -> "the node's program is refused: " + reason);
    }

    /** Returns a notice if the node cannot know the job's present state. */
    Optional<String> isolation() {
        if (!supervisor.hasBegun() && leader.hasQuorum() && state.nodes().isEmpty() && state.hasRun()) {
            return Optional.of(
                    "node " + node.nodeId()
                            + " gets no work until the leader has numbered the nodes. If this lasts, the leader runs an earlier release of Gyre: upgrade the other nodes");
        }
        if (!supervisor.hasBegun()) {
            return Optional.of(
                    "node " + node.nodeId() + " does not know the state of the job yet: it is catching up with"
                            + " the leader, which needs a majority of the voters. A new node has to be added with add_node");
        }
        return leader.hasQuorum()
                ? Optional.empty()
                : Optional.of(
                        "node " + node.nodeId() + " knows no leader: it cannot reach a majority of the voters, or has"
                                + " been removed. Without such a majority the job commits nothing; start the nodes that are down,"
                                + " and check the logs of those that run but do not answer");
    }

    /** Returns the problems of this node that need an operator, such as a stalled disk or an expiring certificate. */
    List<String> problems() {
        return Health.of(node).findings(Severity.WARNING).stream()
                .map(Finding::text)
                .toList();
    }

    /** Returns a notice if there are too few nodes for the desired number of workers. */
    Optional<String> shortage() {
        int available = state.eligible().size();
        int desired = state.desiredWorkers().orElse(0);
        if (available >= desired || state.phase() == JobPhase.SUSPENDED || state.phase() == JobPhase.COMPLETE) {
            return Optional.empty();
        }
        var shortage = "only " + available + " of the desired " + desired + " workers are available. ";
        return Optional.of(shortage
                + (state.hasRun()
                        ? "The job grows when more nodes return or are added"
                        : "The job starts when all are"));
    }
}
