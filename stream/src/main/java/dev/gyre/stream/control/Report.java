package dev.gyre.stream.control;

import dev.gyre.core.Internal;
import java.util.List;
import java.util.Optional;

/**
 * Internal. A message from a worker to the {@link Coordinator}. Reports may be lost, delayed or duplicated, so a worker
 * repeats those that still hold when it receives a {@link Solicitation}. The coordinator ignores reports of any
 * generation but the current one.
 *
 * @hidden
 */
@Internal
public sealed interface Report {
    /**
     * A heartbeat. Every registered worker, including a spare one, sends several per heartbeat timeout.
     *
     * @param worker the number of the worker
     * @param incarnation its current incarnation; a worker that learns that it was declared lost picks a higher one
     * @param links its view of the other workers, if that may reveal a cut link. Nodes of 0.5.0 neither send nor read it
     * @hidden
     */
    @Internal
    record Alive(int worker, long incarnation, Optional<LinkView> links) implements Report {
        /** Creates the heartbeat of a worker that has nothing to report about its links. */
        public Alive(int worker, long incarnation) {
            this(worker, incarnation, Optional.empty());
        }
    }

    /**
     * The links of a worker that contradict the job's list of live workers, or may do so.
     *
     * @param unreachable the workers that it cannot reach
     * @param reachableLost the workers that it reaches although they count as lost
     * @hidden
     */
    @Internal
    record LinkView(List<Integer> unreachable, List<Integer> reachableLost) {
        /** The view of a worker whose links are as expected. */
        public static final LinkView NONE = new LinkView(List.of(), List.of());
    }

    /**
     * The worker has restored its state and is processing records.
     *
     * @param generation the worker's generation
     * @hidden
     */
    @Internal
    record Ready(long generation) implements Report {}

    /**
     * The worker's part of a snapshot is durable.
     *
     * @param generation the worker's generation
     * @param snapshot the id of the snapshot
     * @param part the part that was stored
     * @hidden
     */
    @Internal
    record SnapshotTaken(long generation, long snapshot, SnapshotPart part) implements Report {}

    /**
     * The worker's sinks have committed their output up to a snapshot. The job completes only when all workers have
     * reported this for the final snapshot; otherwise a crash could leave prepared output uncommitted forever.
     *
     * @param generation the worker's generation
     * @param snapshot the id of the committed snapshot
     * @hidden
     */
    @Internal
    record Shown(long generation, long snapshot) implements Report {}

    /**
     * The worker cannot store its part of a snapshot. It continues to process records.
     *
     * @param generation the worker's generation
     * @param snapshot the id of the snapshot
     * @param reason why the part cannot be stored
     * @hidden
     */
    @Internal
    record SnapshotFailed(long generation, long snapshot, String reason) implements Report {}

    /**
     * The worker has sent and received all state that a rescale moves.
     *
     * @param generation the worker's generation
     * @param version the version of the new assignment
     * @hidden
     */
    @Internal
    record RescaleDone(long generation, long version) implements Report {}

    /**
     * The current partitions of a source. Only the report of the {@linkplain ControlState#lister lister} counts.
     *
     * @param generation the worker's generation
     * @param source the name of the source
     * @param partitions the names of all its partitions
     * @param closed whether the source has no further partitions to discover
     * @hidden
     */
    @Internal
    record PartitionsListed(long generation, String source, List<String> partitions, boolean closed)
            implements Report {}

    /**
     * The worker has read a partition to its end. This holds until {@link Decision.PartitionsRemoved} names it.
     *
     * @param generation the worker's generation
     * @param source the name of the source
     * @param partition the name of the partition
     * @hidden
     */
    @Internal
    record PartitionFinished(long generation, String source, String partition) implements Report {}

    /**
     * All stages of the worker have ended, and only the commit of their output remains.
     *
     * @param generation the worker's generation
     * @param version the version of the current assignment; a rescale can bring more work, so it needs a new report
     * @hidden
     */
    @Internal
    record Ended(long generation, long version) implements Report {}

    /**
     * The worker has failed, for example because an operator threw an exception. The whole generation ends.
     *
     * @param generation the worker's generation
     * @param reason a description of the failure
     * @param isPermanent present and true if a restart would fail too, in which case no new generation starts
     * @hidden
     */
    @Internal
    record Failed(long generation, String reason, Optional<Boolean> isPermanent) implements Report {}
}
