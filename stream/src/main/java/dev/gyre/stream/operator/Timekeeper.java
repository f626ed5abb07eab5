package dev.gyre.stream.operator;

import dev.gyre.stream.time.Frontier;
import dev.gyre.stream.time.StreamReport;

/** An operator that assigns timestamps and emits watermarks, as the {@linkplain dev.gyre.stream.time rounds} see it. */
public interface Timekeeper {
    /**
     * Returns the state of the stream at this worker.
     *
     * @param nowNanos the time by the worker's clock, by which partitions become silent
     */
    StreamReport report(long nowNanos);

    /** Emits the frontier's watermark, unless this operator is already that far. */
    default void follow(Frontier frontier) {}

    /** Returns the present value of {@link StreamReport#activity}. */
    default long activity() {
        return 0;
    }

    /** Signals downstream that the stream is silent at all workers. */
    default void signalIdle() {}
}
