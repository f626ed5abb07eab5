package dev.gyre.stream.table;

import dev.gyre.stream.api.Change;
import dev.gyre.stream.api.CoProcessFunction;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.StateSpec;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Joins each record of a stream with the row that a table has for its key. In time order, the changes of the table come
 * before the records of the same time, so the current row is the version of the record's time and no other is kept.
 *
 * @param function returns the result for a record and its row, or empty if there is none
 */
public record StreamTableJoin<K, T, V, R>(BiFunction<T, Optional<V>, Optional<R>> function)
        implements CoProcessFunction<K, T, Change<V>, R> {
    @Override
    public List<StateSpec<?>> states() {
        return List.of(Rows.ROW);
    }

    @Override
    public void onLeft(T record, ProcessContext<K, R> context) {
        function.apply(record, Rows.<V>state(context).get()).ifPresent(context::emit);
    }

    @Override
    public void onRight(Change<V> change, ProcessContext<K, R> context) {
        Rows.store(change.after(), Rows.state(context));
    }
}
