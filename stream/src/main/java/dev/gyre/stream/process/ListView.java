package dev.gyre.stream.process;

import dev.gyre.stream.api.ListState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The view of a list state, which is stored as a map from the key group's sequence numbers to the elements. */
final class ListView extends StateView implements ListState<Object> {
    ListView(ProcessDefinition definition, int column, Cursor cursor) {
        super(definition, column, cursor);
    }

    @Override
    public void add(Object element) {
        putEntry(cursor.group().sequence++, element);
    }

    @Override
    public Optional<Object> pollFirst() {
        var first = seek(null, true, true);
        if (first == null) {
            return Optional.empty();
        }
        removeEntry(first.getKey());
        return Optional.of(first.getValue());
    }

    @Override
    public Iterator<Object> iterator() {
        return new Walk<>(null, true, Map.Entry::getValue);
    }

    @Override
    public List<Object> toList() {
        var copy = new ArrayList<>();
        forEach(copy::add);
        return Collections.unmodifiableList(copy);
    }

    @Override
    Optional<Object> contents() {
        return isEmpty() ? Optional.empty() : Optional.of(toList());
    }
}
