package dev.gyre.stream.process;

import dev.gyre.stream.api.State;
import dev.gyre.stream.codec.Copies;
import dev.gyre.stream.codec.Types;
import java.util.Optional;

/** The view of a value state. */
final class ValueView extends StateView implements State<Object> {
    private final Types types;

    ValueView(ProcessDefinition definition, int column, Cursor cursor, Types types) {
        super(definition, column, cursor);
        this.types = types;
    }

    @Override
    public Optional<Object> get() {
        return Optional.ofNullable(fromStored(cursor.store.get(column)));
    }

    @Override
    public Object orElse(Object other) {
        var value = fromStored(cursor.store.get(column));
        return value == null ? Copies.orSame(other, types) : value;
    }

    @Override
    public void set(Object state) {
        cursor.store.set(column, toStored(state));
    }

    @Override
    public void clear() {
        cursor.store.clear(column);
    }

    @Override
    boolean isEmpty() {
        return fromStored(cursor.store.get(column)) == null;
    }

    @Override
    void sweep() {
        if (isEmpty()) {
            clear();
        }
    }

    @Override
    Optional<Object> contents() {
        return get();
    }
}
