package dev.gyre.stream.table;

import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.window.Combiner;
import dev.gyre.stream.window.PreAggregatedValue;

/**
 * The step between a {@link Combiner} of {@link GroupDeltas} and the exchange. It moves a change that was not combined to the
 * end of its interval too, since the deletion of a row could otherwise take effect before its insertion.
 */
public final class IntervalEnds extends Operator {
    private final long intervalNanos;

    public IntervalEnds(long intervalNanos, Operator next) {
        super(next);
        this.intervalNanos = intervalNanos;
    }

    @Override
    public void record(Object key, int hash, Object value, long time) {
        if (value instanceof PreAggregatedValue(GroupDeltas.Sum<?> sum, long records)) {
            next.record(key, hash, sum.toDelta(), time);
        } else {
            next.record(key, hash, value, EventTime.plus(time, intervalNanos - 1 - Math.floorMod(time, intervalNanos)));
        }
    }
}
