package dev.gyre.stream.state;

import dev.gyre.stream.codec.Types;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The columns of an operator's {@link OrderedStore}s. The index of a column is valid only in the running program;
 * snapshots identify it by its name.
 *
 * @param operator the name of the operator
 * @param dropped the names of the stored columns that are skipped when a snapshot is read
 * @param types the types that the job can serialize
 */
public record StoreLayout(String operator, List<Column> columns, List<String> dropped, Types types) {
    /** The most value and map columns, which come first. It lets a store keep a set of them in a {@code long}. */
    public static final int MAX_COLUMNS = Long.SIZE;

    /** The name under which the types of the payloads with negative tags are tracked. */
    private static final String SECOND_INPUT = "(right input)";

    /** The structure of a column. */
    public enum Shape {
        /** At most one value per key. */
        VALUE,
        /** A sorted map per key. */
        MAP,
        /** A set of timers without payloads, which can be cancelled. */
        TIMERS,
        /** Timers with payloads and unique tags, which are removed only in order. Those of a second input have negative tags. */
        QUEUE
    }

    /**
     * A column.
     *
     * @param kind says what the column means, as a noun phrase without an article. It is stored, and a column is restored
     *     only into one of the same name and kind
     * @param expires whether each value is a {@link Map.Entry} of its expiry time and the function's value
     */
    public record Column(String name, String kind, Shape shape, boolean expires) {}

    /** Copies the lists. */
    public StoreLayout {
        columns = List.copyOf(columns);
        dropped = List.copyOf(dropped);
    }

    /** Returns the index of the column with this name, or -1 if there is none. */
    public int indexOf(String name) {
        for (int i = 0; i < columns.size(); i++) {
            if (columns.get(i).name.equals(name)) {
                return i;
            }
        }
        return -1;
    }

    /** Returns a target for updates that only reports the types in them. */
    public StoreUpdates observer(ObservedTypes keys, ObservedTypes states) {
        return new StoreUpdates() {
            @Override
            public void select(Object key, int hash) {
                keys.observe(key);
            }

            @Override
            public void set(int column, Object value) {
                observe(column, null, value);
            }

            @Override
            public void put(int column, Object sortKey, Object value) {
                observe(column, sortKey, value);
            }

            @Override
            public void addTimer(int column, long time, long tag, @Nullable Object value) {
                if (value != null) {
                    var name = tag < 0 ? SECOND_INPUT : columns.get(column).name;
                    states.observe(new NamedState(name, null, value));
                }
            }

            private void observe(int index, @Nullable Object sortKey, Object stored) {
                var column = columns.get(index);
                var value = column.expires ? ((Map.Entry<?, ?>) stored).getValue() : stored;
                states.observe(new NamedState(column.name, sortKey, value));
            }

            @Override
            public void remove(int column, Object sortKey) {}

            @Override
            public void clear(int column) {}

            @Override
            public void removeTimer(int column, long time, long tag) {}
        };
    }
}
