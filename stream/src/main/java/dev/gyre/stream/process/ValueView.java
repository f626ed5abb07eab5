package dev.gyre.stream.process;

import dev.gyre.stream.api.State;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The view of a value state. */
final class ValueView extends StateView implements State<Object> {
    ValueView(ProcessDefinition definition, int column, Cursor cursor) {
        super(definition, column, cursor);
    }

    @Override
    public Optional<Object> get() {
        return Optional.ofNullable(read(null, cursor.store().get(column)));
    }

    @Override
    public Object orElse(Object other) {
        var value = read(null, cursor.store().get(column));
        return value == null ? cursor.copier.copyDefault(other) : value;
    }

    @Override
    public void set(Object state) {
        write(null, state, toStored(state));
    }

    @Override
    public void clear() {
        cursor.lent.forget(column, null);
        cursor.updates().clear(column);
    }

    @Override
    public boolean isEmpty() {
        return fromStored(cursor.store().get(column)) == null;
    }

    @Override
    boolean sweep(BooleanSupplier mayVisit) {
        if (isEmpty()) {
            clear();
        }
        return true;
    }

    @Override
    Optional<Object> contents() {
        return get();
    }
}
