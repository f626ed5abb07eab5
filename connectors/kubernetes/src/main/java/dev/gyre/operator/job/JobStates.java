package dev.gyre.operator.job;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.core.Problem;
import dev.gyre.operator.plan.JobState;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.node.StatusRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Derives the planner's view of a job from the answers of its nodes. */
final class JobStates {
    private JobStates() {}

    /** Combines the leader's status, its reply to {@code list_nodes}, and the findings of other nodes. */
    static JobState of(StatusRecord status, JsonNode nodes, List<Problem> otherNotices) {
        var members = new HashSet<String>();
        var groups = nodes.path("groups").valueStream().map(JobStates::members).toList();
        groups.forEach(members::addAll);
        var joined = new HashSet<>(members);
        groups.forEach(joined::retainAll);

        var alive = new HashSet<>(status.aliveNodes());
        var otherProgram = new HashSet<String>();
        var refusals = new HashMap<String, String>();
        for (var program : status.programs()) {
            alive.addAll(program.nodes());
            if (!program.state().equals("current")) {
                otherProgram.addAll(program.nodes());
            }
            if (program.state().equals("refused")) {
                program.nodes().forEach(node -> refusals.put(node, Objects.toString(program.reason(), "")));
            }
        }

        return new JobState(
                JobState.Phase.valueOf(status.phase().name()),
                status.desiredWorkers().orElse(0),
                status.workerNodes(),
                status.isRescaling(),
                alive,
                members,
                joined,
                otherProgram,
                refusals,
                status.snapshot(),
                status.generation(),
                status.version(),
                Optional.of(JobState.describe(status.findings())).filter(notices -> status.isSnapshotOverdue()),
                Stream.concat(status.findings().stream(), otherNotices.stream())
                        .distinct()
                        .toList());
    }

    /**
     * Returns the nodes that may have findings which the leader lacks. Only a node that checks its program knows what
     * holds it up, and only a worker of a suspended job whether its sinks have finished.
     */
    static List<String> nodesToAsk(StatusRecord status) {
        if (status.phase() == JobPhase.SUSPENDED) {
            return status.aliveNodes();
        }
        return status.programs().stream()
                .filter(program -> program.state().equals("checking"))
                .flatMap(program -> program.nodes().stream())
                .limit(1)
                .toList();
    }

    private static Set<String> members(JsonNode group) {
        var members = new HashSet<String>();
        group.path("voters").forEach(node -> members.add(node.asText()));
        group.path("spares").forEach(node -> members.add(node.asText()));
        return members;
    }
}
