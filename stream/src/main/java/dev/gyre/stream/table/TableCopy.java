package dev.gyre.stream.table;

import dev.gyre.stream.api.Change;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.StateSpec;
import java.util.List;

/** Stores the rows of another table, so that they can be given a {@linkplain Retained retention} of their own. */
public record TableCopy<K, V>() implements TableFunction<K, Change<V>, V> {
    @Override
    public List<StateSpec<?>> states() {
        return List.of(Rows.ROW);
    }

    @Override
    public boolean admit(int side, Object record, Entrance entrance) {
        return Rows.admit((Change<?>) record, Rows.ROW, entrance);
    }

    @Override
    public void onRecords(List<Change<V>> changes, ProcessContext<K, Change<V>> context) {
        Rows.publish(changes.getLast().after(), context);
    }
}
