package dev.gyre.stream.operator;

/** An operator from which the stages behind learn how far time is. */
public abstract class AbstractWatermarkGenerator extends Operator {
    /**
     * The partition of a worker for which time waits.
     *
     * @param time of its latest record; {@link #NO_TIME}: it has had none
     * @param quietNanos for how long it has had nothing
     * @param farthest the time of the latest record of all partitions of that worker
     */
    public record Slowest(String partition, long time, long quietNanos, long farthest) {}

    /** An operator that is followed by another. */
    protected AbstractWatermarkGenerator(Operator next) {
        super(next);
    }

    /**
     * Whether a partition is not to be read for now, as it is too far ahead of the others. It is not known then whether it has something, and so it is not quiet.
     */
    public abstract boolean holds(String partition);

    /** How far time is in a partition alone; {@link #NO_TIME}: it has had no record. */
    public abstract long reachedBy(String partition);

    /** How far a partition may be ahead of where all are, in nanoseconds; {@link Long#MAX_VALUE}: as far as it comes. */
    public abstract long maxDrift();

    /** When it has something to say on the worker's clock, though nothing is read; {@link Long#MAX_VALUE}: never. */
    public abstract long wakeAt();
}
