package dev.gyre.stream.table;

import dev.gyre.stream.api.CoProcessFunction;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.StateSpec;
import dev.gyre.stream.process.OperatorContext;
import dev.gyre.stream.window.IntervalBounds;
import java.util.List;
import java.util.function.Function;

/**
 * A full outer join of each left record with the right records from {@code before} earlier to {@code after} later. A
 * pair is emitted when its second record arrives. A record without a partner is emitted by its timer, at the last time that a partner could have had, or at its own time if that is later. One of the bounds may be negative.
 */
public record OuterIntervalJoin<K, L, R>(long before, long after) implements CoProcessFunction<K, L, R, Pair<L, R>> {
    /** A record for which partners may still arrive. */
    public record Waiting<T>(T record, boolean isMatched) {}

    @Override
    public List<StateSpec<?>> states() {
        return List.of(Timeline.LEFT, Timeline.RIGHT);
    }

    @Override
    public void onLeft(L left, ProcessContext<K, Pair<L, R>> context) {
        add(0, left, around(context.time(), before, after), (R right) -> Pair.of(left, right), context);
    }

    @Override
    public void onRight(R right, ProcessContext<K, Pair<L, R>> context) {
        add(1, right, around(context.time(), after, before), (L left) -> Pair.of(left, right), context);
    }

    private static TimeRange around(long time, long earlier, long later) {
        return new TimeRange(IntervalBounds.shift(time, -earlier), IntervalBounds.shift(time, later));
    }

    private <T, U> void add(
            int side,
            T record,
            TimeRange partners,
            Function<U, Pair<L, R>> pair,
            ProcessContext<K, Pair<L, R>> context) {
        if (Rows.isLate(context)) {
            OperatorContext.of(context).late(side, record);
            return;
        }
        var own = new Timeline<Waiting<T>>(side == 0 ? Timeline.LEFT : Timeline.RIGHT, context);
        var others = new Timeline<Waiting<U>>(side == 0 ? Timeline.RIGHT : Timeline.LEFT, context);
        others.forEach(partners, (place, partner) -> {
            context.emit(pair.apply(partner.record()), Math.max(context.time(), place.getFirst()));
            if (!partner.isMatched()) {
                others.replace(place, new Waiting<>(partner.record(), true));
            }
        });
        own.add(context.time(), new Waiting<>(record, others.hasAny(partners)));
        context.setTimer(Math.max(partners.last(), context.time()));
    }

    @Override
    public void onTimer(long time, ProcessContext<K, Pair<L, R>> context) {
        this.<L>expire(
                new Timeline<>(Timeline.LEFT, context),
                Timeline.expiredAt(time, Math.max(0, after)),
                Pair::leftOnly,
                context);
        this.<R>expire(
                new Timeline<>(Timeline.RIGHT, context),
                Timeline.expiredAt(time, Math.max(0, before)),
                Pair::rightOnly,
                context);
    }

    private <T> void expire(
            Timeline<Waiting<T>> records, TimeRange expired, Function<T, Pair<L, R>> alone, Output<Pair<L, R>> out) {
        records.forEach(expired, (place, waiting) -> {
            records.remove(place);
            if (!waiting.isMatched()) {
                out.emit(alone.apply(waiting.record()));
            }
        });
    }
}
