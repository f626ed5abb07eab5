package dev.gyre.stream.stage;

import java.util.List;
import java.util.Optional;

/**
 * The receiver of everything that stages report to their worker. Records and control items do not pass through here,
 * but through the chain's outlets. A stage is identified by its index in the plan.
 */
public interface StageListener {
    /**
     * Called when an exchange stage has processed records, so that their sender can be granted new credit.
     *
     * @param edge the number of the edge in the plan
     * @param debloater determines the size of the sender's window
     */
    void recordsProcessed(int edge, int sender, int records, BufferDebloater debloater);

    /**
     * Called when a barrier has arrived on all inputs of an exchange stage, before it is passed on. The chain's state
     * at this moment belongs to the snapshot.
     */
    void barrierAligned(long snapshot, long watermark, OperatorChain chain);

    /** Called when a source partition has been read to its end. */
    void partitionFinished(String source, String partition);

    /** Called in a rescale when a source stage has stopped reading a partition that {@code owner} takes over. */
    void partitionReleased(int owner, int stage, long version, String partition, Object position);

    /**
     * Called in a rescale with the state of a key group that {@code owner} takes over.
     *
     * @param states the state of each keyed operator of the stage, in order
     */
    void keyGroupReleased(int owner, int stage, long version, int group, List<Optional<Object>> states);

    /** Called in a rescale for each other worker of the new assignment, after a stage has released its key groups. */
    void handOverFinished(int worker, int stage, long version, long watermark);
}
