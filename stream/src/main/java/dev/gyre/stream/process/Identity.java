package dev.gyre.stream.process;

import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.ProcessFunction;
import dev.gyre.stream.api.StateSpec;
import java.util.List;

/** The function that emits each record as it is. With ordered input, it sorts a stream. */
public final class Identity<K, T> implements ProcessFunction<K, T, T> {
    @Override
    public List<StateSpec<?>> states() {
        return List.of();
    }

    @Override
    public void onRecord(T record, ProcessContext<K, T> context) {
        context.emit(record);
    }
}
