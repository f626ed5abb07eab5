package dev.gyre.stream.table;

import dev.gyre.stream.api.Change;
import dev.gyre.stream.api.CoProcessFunction;
import dev.gyre.stream.api.MapState;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.StateSpec;
import dev.gyre.stream.process.BuiltInFunction;
import dev.gyre.stream.process.OperatorContext;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Joins each record of a stream with the row that a table has for its key. In time order, the changes of the table come
 * before the records of the same time, so the current row is the version of the record's time. Only a change that is
 * released ahead of the watermark leaves the previous version behind, until no record can need it any more.
 *
 * @param function returns the result for a record and its row, or empty if there is none
 */
public record StreamTableJoin<K, T, V, R>(BiFunction<T, Optional<V>, Optional<R>> function)
        implements CoProcessFunction<K, T, Change<V>, R>, BuiltInFunction {
    /** The earlier versions of the row, each under the time at which it was replaced. */
    private static final StateSpec<MapState<Long, Optional<Object>>> REPLACED = StateSpec.map("replaced");

    @Override
    public List<StateSpec<?>> states() {
        return List.of(Rows.ROW, REPLACED);
    }

    @Override
    public List<StateSpec<?>> rowStates() {
        return List.of(Rows.ROW);
    }

    @Override
    public boolean admit(int side, Object record, Entrance entrance) {
        return side == 0 || Rows.admit((Change<?>) record, Rows.ROW, entrance);
    }

    @Override
    public boolean toleratesOvertaking(int side) {
        return side == 0;
    }

    @Override
    @SuppressWarnings("unchecked") // the states hold the rows of the table
    public void onLeft(T record, ProcessContext<K, R> context) {
        boolean isLate = context.time() <= OperatorContext.of(context).inputWatermark();
        var row = isLate ? Rows.state(context).get() : versionAt(context);
        function.apply(record, (Optional<V>) row).ifPresent(context::emit);
    }

    private static Optional<Object> versionAt(ProcessContext<?, ?> context) {
        var replaced = context.state(REPLACED).higher(context.time());
        return replaced.isPresent()
                ? replaced.get().getValue()
                : Rows.state(context).get();
    }

    @Override
    public void onRight(Change<V> change, ProcessContext<K, R> context) {
        long time = context.time();
        var row = Rows.<V>state(context);
        var replaced = context.state(REPLACED);
        Rows.expectBefore(change, row.get().isPresent(), context);
        if (OperatorContext.of(context).isAheadOfWatermark()
                && replaced.get(time).isEmpty()) {
            replaced.put(time, versionAt(context));
            context.setTimer(time);
        }
        // A change follows all that have arrived before it, even one that the end of an earlier run has stamped later.
        for (var later = replaced.higher(time); later.isPresent(); later = replaced.higher(time)) {
            replaced.remove(later.get().getKey());
        }
        Rows.store(change.after(), row);
    }

    @Override
    public void onTimer(long time, ProcessContext<K, R> context) {
        var operator = OperatorContext.of(context);
        if (operator.isAheadOfWatermark()) {
            operator.postponeTimer();
        } else {
            context.state(REPLACED).remove(time);
        }
    }

    @Override
    public boolean firesTimersAtEnd() {
        return false;
    }
}
