package dev.gyre.stream.table;

import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.ProcessFunction;
import dev.gyre.stream.api.State;
import dev.gyre.stream.api.StateSpec;
import dev.gyre.stream.process.BuiltInFunction;
import java.util.List;

/** Aggregates all records of each key, and emits the result only at the end of the input. */
public record FinalAggregate<K, T, A, R>(Aggregate<? super T, A, ? extends R> aggregate, ValueCopier copier)
        implements ProcessFunction<K, T, R>, BuiltInFunction {
    private static final StateSpec<State<Object>> ACCUMULATOR = StateSpec.value("accumulator");

    @Override
    public List<StateSpec<?>> rowStates() {
        return List.of(ACCUMULATOR);
    }

    @Override
    public List<StateSpec<?>> states() {
        return List.of(ACCUMULATOR);
    }

    @Override
    public void onRecord(T record, ProcessContext<K, R> context) {
        var state = accumulator(context);
        state.set(aggregate.add(state.get().orElseGet(aggregate::create), record));
    }

    @Override
    public void onEnd(ProcessContext<K, R> context) {
        accumulator(context).get().ifPresent(all -> context.emit(copier.copy(aggregate.result(all))));
    }

    @SuppressWarnings("unchecked") // the state holds this aggregate's accumulator
    private State<A> accumulator(ProcessContext<K, R> context) {
        return (State<A>) context.state(ACCUMULATOR);
    }
}
