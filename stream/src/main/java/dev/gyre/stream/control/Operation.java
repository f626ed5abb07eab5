package dev.gyre.stream.control;

import dev.gyre.core.Internal;
import java.util.List;
import java.util.Optional;

/**
 * Internal. A snapshot or a rescale that is in progress. A job has at most one at a time.
 *
 * @hidden
 */
@Internal
public sealed interface Operation {
    /** Returns the id of the user's request, or empty if the coordinator started the operation by itself. */
    Optional<String> request();

    /** Returns the workers that must report before the operation can be committed, in ascending order. */
    List<Integer> participants();

    /** Returns this operation in words, as the status of a job shows it. */
    default String describe() {
        return switch (this) {
            case Snapshot snapshot
            when snapshot.isForUpgrade() ->
                "snapshot " + snapshot.snapshot() + ", after which the job switches to another program";
            case Snapshot snapshot ->
                "snapshot " + snapshot.snapshot() + (snapshot.suspends() ? ", after which the job is suspended" : "");
            case Rescaling rescaling -> "a rescale to workers " + rescaling.workers();
        };
    }

    /**
     * A snapshot in progress, for which each participant writes a part.
     *
     * @param snapshot the id of the snapshot
     * @param version the version of the current assignment
     * @param participants the workers of that assignment, in ascending order
     * @param finished the partitions that were finished when the snapshot began
     * @param finishedSources the sources that had ended when the snapshot began
     * @param suspends whether committing the snapshot ends the generation: it suspends the job on request, and
     *     otherwise switches it to another program
     * @param request the id of the user's request, if there is one
     * @hidden
     */
    @Internal
    record Snapshot(
            long snapshot,
            long version,
            List<Integer> participants,
            List<PartitionId> finished,
            List<String> finishedSources,
            boolean suspends,
            Optional<String> request)
            implements Operation {
        /** Returns whether the job switches to another program when the snapshot is committed. */
        public boolean isForUpgrade() {
            return suspends && request.isEmpty();
        }

        /** Returns whether the snapshot has been requested in order to copy it to a savepoint. */
        public boolean isForSavepoint() {
            return request.filter(id -> id.startsWith(Request.SnapshotNow.SAVEPOINT_PREFIX))
                    .isPresent();
        }
    }

    /**
     * A rescale in progress.
     *
     * @param version the version of the new assignment
     * @param workers the new set of workers, in ascending order
     * @param participants the union of the old and the new workers, in ascending order
     * @param partitions the future worker of each partition that was unfinished when the rescale began
     * @param request the id of the user's request, if there is one
     * @hidden
     */
    @Internal
    record Rescaling(
            long version,
            List<Integer> workers,
            List<Integer> participants,
            List<PartitionOwner> partitions,
            Optional<String> request)
            implements Operation {}
}
