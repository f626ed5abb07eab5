package dev.gyre.stream.process;

import dev.gyre.stream.api.MapState;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** The view of a map state. */
final class MapView extends StateView implements MapState<Object, Object> {
    MapView(ProcessDefinition definition, int column, Cursor cursor) {
        super(definition, column, cursor);
    }

    private static Object checked(Object key) {
        return Objects.requireNonNull(key, "a key of map state must not be null");
    }

    @Override
    public Optional<Object> get(Object key) {
        return Optional.ofNullable(read(key, cursor.store().get(column, checked(key))));
    }

    @Override
    public void put(Object key, Object value) {
        putEntry(checked(key), value);
    }

    @Override
    public void remove(Object key) {
        removeEntry(checked(key));
    }

    @Override
    public Optional<Map.Entry<Object, Object>> first() {
        return Optional.ofNullable(seek(null, true, true));
    }

    @Override
    public Optional<Map.Entry<Object, Object>> last() {
        return Optional.ofNullable(seek(null, false, true));
    }

    @Override
    public Optional<Map.Entry<Object, Object>> floor(Object key) {
        return Optional.ofNullable(seek(checked(key), false, true));
    }

    @Override
    public Optional<Map.Entry<Object, Object>> lower(Object key) {
        return Optional.ofNullable(seek(checked(key), false, false));
    }

    @Override
    public Optional<Map.Entry<Object, Object>> ceiling(Object key) {
        return Optional.ofNullable(seek(checked(key), true, true));
    }

    @Override
    public Optional<Map.Entry<Object, Object>> higher(Object key) {
        return Optional.ofNullable(seek(checked(key), true, false));
    }

    @Override
    public Iterator<Map.Entry<Object, Object>> iterator() {
        return new Walk<>(null, true, Function.identity());
    }

    @Override
    public Iterable<Map.Entry<Object, Object>> ascendingFrom(Object key) {
        return () -> new Walk<>(checked(key), true, Function.identity());
    }

    @Override
    public Iterable<Map.Entry<Object, Object>> descending() {
        return () -> new Walk<>(null, false, Function.identity());
    }

    @Override
    public Iterable<Map.Entry<Object, Object>> descendingFrom(Object key) {
        return () -> new Walk<>(checked(key), false, Function.identity());
    }

    @Override
    Optional<Object> contents() {
        var copy = new LinkedHashMap<>();
        forEach(entry -> copy.put(entry.getKey(), entry.getValue()));
        return copy.isEmpty() ? Optional.empty() : Optional.of(copy);
    }
}
