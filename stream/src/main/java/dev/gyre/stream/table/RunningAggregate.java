package dev.gyre.stream.table;

import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.Change;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.State;
import dev.gyre.stream.api.StateSpec;
import java.util.List;

/** Maintains a table whose row for each key is the result of an aggregate over all its records so far. */
public record RunningAggregate<K, T, A, R>(Aggregate<? super T, A, ? extends R> aggregate, ValueCopier copier)
        implements TableFunction<K, T, R> {
    private static final StateSpec<State<Object>> ACCUMULATOR = StateSpec.value("accumulator");

    @Override
    public List<StateSpec<?>> states() {
        return List.of(Rows.ROW, ACCUMULATOR);
    }

    @Override
    @SuppressWarnings("unchecked") // the state holds this aggregate's accumulator
    public void onRecords(List<T> records, ProcessContext<K, Change<R>> context) {
        var state = (State<A>) context.state(ACCUMULATOR);
        A accumulator = state.get().orElseGet(aggregate::create);
        for (var record : records) {
            accumulator = aggregate.add(accumulator, record);
        }
        state.set(accumulator);
        Rows.publish(Rows.<R>of(copier.copy(aggregate.result(accumulator))), context);
    }
}
