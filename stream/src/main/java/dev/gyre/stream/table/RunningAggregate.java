package dev.gyre.stream.table;

import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.Change;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.State;
import dev.gyre.stream.api.StateSpec;
import java.util.List;

/**
 * Maintains a table whose row for each key is the result of an aggregate over all its records so far. An immutable
 * accumulator that is its own result, such as a count or a maximum, is stored only once, as the row.
 */
public record RunningAggregate<K, T, A, R>(Aggregate<? super T, A, ? extends R> aggregate, ValueCopier copier)
        implements TableFunction<K, T, R> {
    private static final StateSpec<State<Object>> ACCUMULATOR = StateSpec.value("accumulator");

    @Override
    public List<StateSpec<?>> states() {
        return Retained.orDropped(Rows.ROW, ACCUMULATOR);
    }

    @Override
    public List<StateSpec<?>> rowStates() {
        return List.of(Rows.ROW, ACCUMULATOR);
    }

    @Override
    @SuppressWarnings("unchecked") // the states hold this aggregate's accumulator
    public void onRecords(List<T> records, ProcessContext<K, Change<R>> context) {
        var state = (State<A>) context.state(ACCUMULATOR);
        var separate = state.get();
        A accumulator = separate.or(Rows.<A>state(context)::get).orElseGet(aggregate::create);
        for (var record : records) {
            accumulator = aggregate.add(accumulator, record);
        }
        R row = copier.copy(aggregate.result(accumulator));
        if (!isSame(row, accumulator)) {
            state.set(accumulator);
        } else if (separate.isPresent()) {
            state.clear();
        }
        Rows.publish(Rows.of(row), context);
    }

    @SuppressWarnings("ReferenceEquality") // only an immutable value is its own copy
    private static boolean isSame(Object row, Object accumulator) {
        return row == accumulator;
    }
}
