package dev.gyre.stream.operator;

/** The operator before the outlet of a broadcast, which has each record sent to all workers. */
public final class BroadcastOutlet extends Operator {
    private final ExchangeOutlet outlet;
    private final BroadcastMode mode;

    public BroadcastOutlet(BroadcastMode mode, ExchangeOutlet outlet) {
        super(outlet);
        this.outlet = outlet;
        this.mode = mode;
    }

    @Override
    public void record(Object key, int hash, Object value, long time) {
        outlet.recordToAll(key, hash, value, time);
    }

    @Override
    public void watermark(long time) {
        if (mode == BroadcastMode.BY_TIME || time == Long.MAX_VALUE) {
            next.watermark(time);
        }
    }

    @Override
    public void idle() {
        if (mode != BroadcastMode.WHEN_COMPLETE) {
            next.idle();
        }
    }

    @Override
    public long highestDownstream() {
        return mode == BroadcastMode.BY_TIME ? next.highestDownstream() : NO_TIME;
    }
}
