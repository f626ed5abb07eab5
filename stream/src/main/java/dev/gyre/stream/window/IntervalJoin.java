package dev.gyre.stream.window;

import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.state.GroupState;
import dev.gyre.stream.state.StateBackend;
import java.util.function.BiFunction;

/**
 * The operator for an interval join. Each record is paired with the buffered records of the other input that lie within
 * its bounds, and is then buffered itself.
 */
public final class IntervalJoin extends JoinOperator<IntervalJoinState> {
    private final long before;
    private final long after;

    public IntervalJoin(
            Settings settings,
            IntervalBounds bounds,
            BiFunction<Object, Object, Object> function,
            int groups,
            StateBackend backend,
            Operator next) {
        super(settings, function, groups, backend, next);
        this.before = bounds.before();
        this.after = bounds.after();
    }

    @Override
    public void record(Object key, int hash, Object value, long time) {
        process(LEFT, key, hash, value, time);
    }

    @Override
    void process(int side, Object key, int hash, Object value, long time) {
        var group = writableState(key, hash);
        if (group.watermark != NO_TIME && time <= group.watermark) {
            handleLate(side, key, hash, value, time);
            return;
        }
        long back = side == LEFT ? before : after;
        long ahead = side == LEFT ? after : before;
        long last = IntervalBounds.shift(time, ahead);
        var waiting = group.find(key, hash, last);
        var others = waiting.side(1 - side);
        long at = others.from(IntervalBounds.shift(time, -back));
        for (; others.has(at) && others.time(at) <= last; at = others.after(at)) {
            emitPair(side, key, hash, value, others.value(at), Math.max(time, others.time(at)));
        }
        waiting.side(side).add(time, value);
    }

    /**
     * Drops expired records, except at the end of the input: a partner may still arrive if the job later reads more.
     */
    @Override
    void advance(IntervalJoinState group, long time) {
        if (time < Long.MAX_VALUE) {
            group.advance(time);
        }
    }

    @Override
    protected GroupState keyedPart(IntervalJoinState group) {
        return group.byKey;
    }

    @Override
    IntervalJoinState create(long watermark) {
        return new IntervalJoinState(backend, watermark, after, before);
    }
}
