package dev.gyre.stream.node;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.control.Operation;
import dev.gyre.stream.control.SourceStatus;
import dev.gyre.stream.handle.JobStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The status of a job, as {@link JobStatus} describes it. Its JSON is that of {@link Answer.Standing} with further fields,
 * so the clients of earlier releases can read it.
 *
 * @param workers the numbers of the {@code workerNodes}
 * @param alive the numbers of the {@code aliveNodes}
 * @param programs the programs of the live nodes of a cluster
 */
@JsonTypeName("standing")
public record StatusRecord(
        String request,
        JobPhase phase,
        long generation,
        long version,
        List<Integer> workers,
        List<Integer> alive,
        Optional<String> operation,
        Optional<Long> snapshot,
        List<String> notices,
        List<SourceStatus> sources,
        Optional<Integer> desiredWorkers,
        List<String> workerNodes,
        List<String> aliveNodes,
        Optional<String> leader,
        boolean hasQuorum,
        boolean isRescaling,
        boolean isSnapshotOverdue,
        Optional<String> failure,
        List<ProgramStatus> programs)
        implements JobStatus {

    /** Returns the status that a node knows now. */
    static StatusRecord of(JobNode job) {
        var standing = job.standing("status");
        var state = job.state();
        boolean isCurrent = job.hasQuorum();
        return new StatusRecord(
                standing.request(),
                standing.phase(),
                standing.generation(),
                standing.version(),
                standing.workers(),
                standing.alive(),
                standing.operation(),
                standing.snapshot(),
                standing.notices(),
                job.sources(),
                state.desiredWorkers().filter(desired -> isCurrent),
                standing.workers().stream().map(job::nameOf).toList(),
                standing.alive().stream().map(job::nameOf).toList(),
                job.leader(),
                isCurrent,
                isCurrent && state.operation().orElse(null) instanceof Operation.Rescaling,
                job.isSnapshotOverdue(),
                state.stoppedBy().filter(reason -> standing.phase() == JobPhase.SUSPENDED),
                isCurrent ? ProgramStatus.all(state) : List.of());
    }

    /** Returns whether the job has completed, is suspended or has failed permanently. */
    public boolean hasStopped() {
        return hasQuorum && (phase == JobPhase.SUSPENDED || phase == JobPhase.COMPLETE || failure.isPresent());
    }

    /** Returns a copy with a notice about a failure. A permanent one makes the other notices obsolete. */
    public StatusRecord withFailure(String notice, boolean isPermanent) {
        var others = isPermanent ? Stream.<String>empty() : notices.stream();
        return new StatusRecord(
                request,
                isPermanent && phase != JobPhase.COMPLETE ? JobPhase.SUSPENDED : phase,
                generation,
                version,
                workers,
                alive,
                operation,
                snapshot,
                Stream.concat(others, Stream.of(notice)).distinct().toList(),
                sources,
                desiredWorkers,
                workerNodes,
                aliveNodes,
                leader,
                hasQuorum,
                isRescaling,
                isSnapshotOverdue,
                isPermanent ? Optional.of(notice) : failure,
                programs);
    }
}
