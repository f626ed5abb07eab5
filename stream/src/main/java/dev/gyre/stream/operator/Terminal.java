package dev.gyre.stream.operator;

/** The last operator of a chain. It ignores every event that a subclass does not handle. */
public abstract class Terminal extends Operator {
    @SuppressWarnings("NullAway") // every method that would use next is overridden
    protected Terminal() {
        super(null);
    }

    @Override
    public void watermark(long time) {}

    @Override
    public boolean approachWatermark(long time) {
        return false;
    }

    @Override
    public long downstreamWatermark() {
        return Long.MAX_VALUE;
    }

    @Override
    public long highestDownstream() {
        return NO_TIME;
    }

    @Override
    public void idle() {}

    @Override
    public void partitionEvent(PartitionEvent event) {}

    @Override
    public void endBatch() {}

    @Override
    public void end() {}
}
