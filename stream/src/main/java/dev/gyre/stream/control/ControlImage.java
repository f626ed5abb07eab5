package dev.gyre.stream.control;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * All of a {@link ControlState}, to be kept.
 *
 * @param sets the assignments of this generation: the first, and one for each rescale
 * @param reopenedAt see {@link JobState#reopenedAt}; format 1 does not have it
 * @param trouble with snapshots; absent while they work, and in what a node wrote that did not know of it
 * @param stoppedBy see {@link ControlState#stoppedBy}; absent as well
 * @param savepoint that the job began with, if any
 */
record ControlImage(
        int groups,
        JobPhase phase,
        long generation,
        long lastVersion,
        long lastSnapshot,
        List<VersionedSet> sets,
        Optional<Operation.Snapshot> snapshot,
        Optional<Operation.Rescaling> rescaling,
        List<CommittedSnapshot> committed,
        List<WorkerRegistry.Life> workers,
        List<SourcePartitionTable.KeptSource> sources,
        List<RequestState> requests,
        Optional<Long> reopenedAt,
        @Nullable SnapshotTrouble trouble,
        @Nullable String stoppedBy,
        @Nullable Savepoint savepoint) {
    /** The workers of a version of the assignment. */
    record VersionedSet(long version, List<Integer> workers) {}
}
