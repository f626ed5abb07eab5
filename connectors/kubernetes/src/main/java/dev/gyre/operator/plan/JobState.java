package dev.gyre.operator.plan;

import dev.gyre.core.Problem;
import dev.gyre.stream.api.OperatorProblem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A job as its leader reports it.
 *
 * @param workers the nodes that have work
 * @param alive the nodes that the leader hears from, with or without work
 * @param members the nodes that belong to at least one of the job's Raft groups
 * @param joined the nodes that belong to all of them
 * @param otherProgram the live nodes that cannot get work, because their program is not the job's current one
 * @param refusals for each node whose program the job has refused, the reason
 * @param attempt the job's generation, under another name because Kubernetes uses that word for versions of a spec
 * @param version the version of the assignment of keys to workers
 * @param stall why the job is overdue with a snapshot, if it is
 */
public record JobState(
        Phase phase,
        int desiredWorkers,
        List<String> workers,
        boolean rescaling,
        Set<String> alive,
        Set<String> members,
        Set<String> joined,
        Set<String> otherProgram,
        Map<String, String> refusals,
        Optional<Long> snapshot,
        long attempt,
        long version,
        Optional<String> stall,
        List<Problem> findings) {
    /** The phases of a job. */
    public enum Phase {
        STARTING,
        RUNNING,
        SUSPENDED,
        COMPLETE
    }

    /** Returns whether the job needs workers. */
    boolean isActive() {
        return phase == Phase.STARTING || phase == Phase.RUNNING;
    }

    /** Returns findings with their codes, for the message of a condition. */
    public static String describe(List<Problem> findings) {
        return findings.stream().map(Problem::toString).collect(Collectors.joining("; "));
    }

    /** Returns why the output of a suspension is not committed, if it is not. */
    Optional<String> uncommittedOutput() {
        return findings.stream()
                .filter(one ->
                        one.is(OperatorProblem.SINK_COMMIT_PENDING) || one.is(OperatorProblem.SINK_COMMIT_FAILED))
                .findFirst()
                .map(Problem::toString);
    }
}
