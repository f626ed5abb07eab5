package dev.gyre.flink;

import dev.gyre.stream.hosted.HostedSourceStage;

/** The view that a {@link PartitionReader} has of the operator that is chained to it. Confined to the task's thread. */
interface ChainedStage {
    /** Returns the stage, which reads the partitions. */
    HostedSourceStage stage();

    /** Returns for how many nanoseconds the sinks want the source to wait before it asks again, or 0 if it may read. */
    long backpressureNanos();

    /** Schedules a flush of the stage's buffered output. */
    void flushSoon();
}
