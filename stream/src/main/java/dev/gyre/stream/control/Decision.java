package dev.gyre.stream.control;

import dev.gyre.core.Internal;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.exchange.Rescale;
import java.util.List;
import java.util.Optional;

/**
 * Internal. An effect of applying a {@link ControlEntry}. Every node derives the same decisions in the same order, and
 * its worker acts on them.
 *
 * @hidden
 */
@Internal
public sealed interface Decision {
    /**
     * The entry requires no action: its preconditions did not hold, or it has changed only what does not concern
     * workers, such as the answer to a request or the list of nodes.
     *
     * @param reason why there is nothing to do
     * @hidden
     */
    @Internal
    record Refused(String reason) implements Decision {}

    /**
     * A worker has registered a new incarnation, and can be given work.
     *
     * @param worker the number of the worker
     * @param incarnation its new incarnation
     * @hidden
     */
    @Internal
    record WorkerRegistered(int worker, long incarnation) implements Decision {}

    /**
     * An incarnation has been declared lost. If the worker is still running, it registers a higher one.
     *
     * @param worker the number of the worker
     * @param incarnation the lost incarnation
     * @hidden
     */
    @Internal
    record WorkerGone(int worker, long incarnation) implements Decision {}

    /**
     * The generation cannot continue. Its workers stop and wait for the next one.
     *
     * @param generation the broken generation
     * @param reason what broke it
     * @hidden
     */
    @Internal
    record GenerationBroken(long generation, String reason) implements Decision {}

    /**
     * A generation has started. Its workers discard all earlier state and restore the snapshot.
     *
     * @param generation the new generation
     * @param assignment the owners of the key groups
     * @param partitions all unfinished partitions, with their workers
     * @param finishedSources the sources that had already ended in the snapshot, whose end is emitted immediately
     * @param snapshot the snapshot or savepoint to restore, or empty to start from the beginning
     * @hidden
     */
    @Internal
    record GenerationStarted(
            long generation,
            Assignment assignment,
            List<PartitionOwner> partitions,
            List<String> finishedSources,
            Optional<CommittedSnapshot> snapshot)
            implements Decision {}

    /**
     * A snapshot has begun. Sources emit its barrier, and then pause if the snapshot suspends the job.
     *
     * @param generation the current generation
     * @param operation the description of the snapshot
     * @hidden
     */
    @Internal
    record SnapshotBegun(long generation, Operation.Snapshot operation) implements Decision {}

    /**
     * A snapshot has been committed. Sinks commit their output.
     *
     * @param snapshot its manifest
     * @hidden
     */
    @Internal
    record SnapshotCommitted(CommittedSnapshot snapshot) implements Decision {}

    /**
     * A snapshot has been aborted. The objects written for it may be deleted.
     *
     * @param generation the generation that began it
     * @param snapshot its id
     * @param reason why it was aborted
     * @hidden
     */
    @Internal
    record SnapshotAborted(long generation, long snapshot, String reason) implements Decision {}

    /**
     * A rescale has begun. Sources emit its marker.
     *
     * @param generation the current generation
     * @param rescale the old and the new assignment
     * @param partitions the worker of each partition after the rescale. Partitions that are discovered during the
     *     rescale stay unassigned until it is committed.
     * @param nextSnapshot the lowest id that the next snapshot can have, for which departing workers prepare their
     *     sinks
     * @hidden
     */
    @Internal
    record RescaleBegun(long generation, Rescale rescale, List<PartitionOwner> partitions, long nextSnapshot)
            implements Decision {}

    /**
     * A rescale has been committed. {@link PartitionsAssigned} follows if partitions were discovered during it.
     *
     * @param generation the current generation
     * @param assignment the new assignment
     * @param partitions the owners announced in {@link RescaleBegun}, without partitions that have finished or gone
     * @hidden
     */
    @Internal
    record RescaleCommitted(long generation, Assignment assignment, List<PartitionOwner> partitions)
            implements Decision {}

    /**
     * A rescale has been aborted, which also ends the generation.
     *
     * @param generation the generation that began it
     * @param version the version of the abandoned assignment
     * @param reason why it was aborted
     * @hidden
     */
    @Internal
    record RescaleAborted(long generation, long version, String reason) implements Decision {}

    /**
     * New partitions have been assigned. No other partition moves.
     *
     * @param partitions the new partitions, with their workers
     * @hidden
     */
    @Internal
    record PartitionsAssigned(List<PartitionOwner> partitions) implements Decision {}

    /**
     * Partitions have finished or disappeared, and are no longer read.
     *
     * @param partitions the partitions concerned
     * @hidden
     */
    @Internal
    record PartitionsRemoved(List<PartitionId> partitions) implements Decision {}

    /**
     * A source has ended, and workers emit its end. This is decided once per generation, unless
     * {@link GenerationStarted} already lists the source as finished.
     *
     * @param source the name of the source
     * @hidden
     */
    @Internal
    record SourceFinished(String source) implements Decision {}

    /**
     * Discovery has ended for a source, whose partitions are not listed again.
     *
     * @param source the name of the source
     * @hidden
     */
    @Internal
    record SourceClosed(String source) implements Decision {}

    /**
     * The job has been suspended.
     *
     * @param generation the generation that has ended
     * @param snapshot the id of the snapshot from which the job will resume, or 0 if it has none
     * @hidden
     */
    @Internal
    record Suspended(long generation, long snapshot) implements Decision {}

    /**
     * The job has been resumed, or has adopted a savepoint. A generation will start.
     *
     * @hidden
     */
    @Internal
    record Resumed() implements Decision {}

    /**
     * The job has completed. Workers close their sources and sinks.
     *
     * @param generation the generation that completed it
     * @hidden
     */
    @Internal
    record Completed(long generation) implements Decision {}

    /**
     * An old snapshot has been discarded.
     *
     * @param snapshot its id
     * @param objects the objects that no retained snapshot needs, which are to be deleted
     * @hidden
     */
    @Internal
    record SnapshotRetired(long snapshot, List<String> objects) implements Decision {}
}
