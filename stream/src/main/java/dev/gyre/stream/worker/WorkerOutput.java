package dev.gyre.stream.worker;

import dev.gyre.stream.operator.ExchangeOutlet;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** What a worker needs of the outside. */
public interface WorkerOutput {
    /** Sends a frame to another worker: arrives in order, unless the generation ends. */
    void send(int worker, Frame frame);

    /** Records of another worker have been consumed, and need no more memory. */
    default void consumed(int edge, int sender, int records) {}

    /** How many records another worker may have on their way to a stage here. */
    default int maxWindow() {
        return ExchangeOutlet.WINDOW;
    }

    /** The worker has all of the state that its generation begins with. */
    default void ready() {}

    /** Everything that a rescale means for this worker is done. */
    void rescaled(long version);

    /** Where parts of snapshots go while they are written. Absent: each comes as a whole with {@link #taken}. */
    default Optional<PartStream> partStream() {
        return Optional.empty();
    }

    /**
     * What this worker knows at a snapshot is written, and to be made durable.
     *
     * @param older the objects that it refers to
     * @param part its bytes, in order, without those that were {@linkplain #partStream taken before}
     */
    void taken(long snapshot, List<String> older, List<ByteBuffer> part);

    /** The sinks here show what they had prepared for a snapshot that is committed. */
    default void shown(long snapshot) {}

    /** A partition has no more records. */
    void partitionFinished(String source, String partition);

    /**
     * Every stage has ended.
     *
     * @param version of the assignment in force
     */
    void ended(long version);
}
