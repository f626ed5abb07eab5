package dev.gyre.stream.worker;

import dev.gyre.stream.checkpoint.PartOutput;
import dev.gyre.stream.transport.FrameOutput;

/**
 * The destination of everything that leaves a {@link Worker}: frames, snapshot parts and reports to the coordinator.
 */
public interface WorkerOutput extends FrameOutput, PartOutput {
    /** Reports that the worker has loaded all state that its generation starts with. */
    default void ready() {}

    /** Reports that the worker has finished its share of the rescale to the given version of the assignment. */
    void rescaled(long version);

    /** Reports that the worker's sinks have committed the output of a committed snapshot. */
    default void sinksCommitted(long snapshot) {}

    /** Reports, at one worker, that the job has read what {@link Worker#catchUp} has asked for. */
    default void caughtUp() {}

    /** Reports that a partition has been read to its end. */
    void partitionFinished(String source, String partition);

    /** Reports that all stages have reached the end of their input, under the given version of the assignment. */
    void ended(long version);
}
