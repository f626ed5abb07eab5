package dev.gyre.stream.state;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@link OrderedStore} on the heap. A hash table holds a row for each key with state, and a row holds the key's values
 * and sorted maps. The row of the selected key is looked up when it is first needed.
 *
 * <p><b>Changes.</b> Between snapshots the store lists the rows that were changed, each of which knows its changed columns
 * and map keys. A row that becomes empty leaves the table but stays in that list, where it stands for a removal. Tracking
 * stops when there are more changes than entries, which bounds its memory; the next snapshot is then a full one.
 */
final class HeapStore implements OrderedStore {
    private static final Object NO_KEY = new Object();

    private final StoreLayout layout;
    private final ObjectTable rows = new ObjectTable();
    /** By column, the timers; null for a value or map column. */
    private final @Nullable HeapTimers[] timers;
    /** The number of cells in a row: one more than the last value or map column. */
    private final int width;

    private Object key = NO_KEY;
    private int hash;
    private boolean isLookedUp;
    /** The row of the selected key, if it {@linkplain #isLookedUp has been looked up} and exists. */
    private @Nullable Row row;

    /** The number of values and map entries. */
    private long entries;

    /** The rows that have changed since the last snapshot, or null if changes are not tracked. */
    private @Nullable List<Row> changedRows;

    /** The number of changed values and map entries. */
    private long changes;

    /** The state of one key. */
    private static final class Row {
        final Object key;
        final int hash;
        /** By column, the value or the {@link HeapMap}; null if there is none. */
        final @Nullable Object[] cells;
        /** The columns that have changed, as bits. */
        long changedColumns;

        Row(Object key, int hash, int width) {
            this.key = key;
            this.hash = hash;
            this.cells = new Object[width];
        }

        boolean isEmpty() {
            for (var cell : cells) {
                if (cell != null) {
                    return false;
                }
            }
            return true;
        }
    }

    HeapStore(StoreLayout layout) {
        this.layout = layout;
        this.timers = new HeapTimers[layout.columns().size()];
        int cells = 0;
        for (int column = 0; column < timers.length; column++) {
            switch (layout.columns().get(column).shape()) {
                case VALUE, MAP -> cells = column + 1;
                case TIMERS, QUEUE -> timers[column] = new HeapTimers();
            }
        }
        this.width = cells;
    }

    @Override
    public StoreLayout layout() {
        return layout;
    }

    @Override
    public void select(Object newKey, int newHash) {
        key = newKey;
        hash = newHash;
        isLookedUp = false;
    }

    private @Nullable Row row() {
        if (!isLookedUp) {
            int slot = rows.find(key, hash);
            row = slot >= 0 ? (Row) rows.value(slot) : null;
            isLookedUp = true;
        }
        return row;
    }

    private Row rowToFill() {
        var found = row();
        if (found == null) {
            found = new Row(key, hash, width);
            rows.put(key, hash, found);
            row = found;
        }
        return found;
    }

    @Override
    public @Nullable Object get(int column) {
        var found = row();
        return found == null ? null : found.cells[column];
    }

    @Override
    public void set(int column, Object value) {
        var target = rowToFill();
        if (target.cells[column] == null) {
            entries++;
        }
        target.cells[column] = value;
        markChanged(target, column);
    }

    @Override
    public void clear(int column) {
        var target = row();
        if (target == null || target.cells[column] == null) {
            return;
        }
        entries -= target.cells[column] instanceof HeapMap map ? map.size() : 1;
        target.cells[column] = null;
        markChanged(target, column);
        if (target.isEmpty()) {
            rows.remove(rows.find(key, hash));
            row = null;
        }
    }

    @Override
    public @Nullable Object get(int column, Object sortKey) {
        return get(column) instanceof HeapMap map ? map.get(sortKey) : null;
    }

    @Override
    public long size(int column) {
        return get(column) instanceof HeapMap map ? map.size() : 0;
    }

    @Override
    public Map.@Nullable Entry<Object, Object> seek(
            int column, @Nullable Object from, boolean isAscending, boolean isInclusive) {
        return get(column) instanceof HeapMap map ? map.seek(from, isAscending, isInclusive) : null;
    }

    @Override
    public void put(int column, Object sortKey, Object value) {
        if (get(column) instanceof HeapMap map) {
            if (map.put(sortKey, value)) {
                entries++;
                changes += map.isStored ? 0 : 1;
            }
            markChanged(rowToFill(), column, map, sortKey);
        } else {
            set(column, new HeapMap(sortKey, value));
        }
    }

    @Override
    public void remove(int column, Object sortKey) {
        if (get(column) instanceof HeapMap map && map.remove(sortKey)) {
            entries--;
            if (map.size() == 0) {
                clear(column);
            } else {
                markChanged(rowToFill(), column, map, sortKey);
            }
        }
    }

    private void markChanged(Row changed, int column, HeapMap map, Object sortKey) {
        if (changedRows != null && map.isStored) {
            if (map.changedKeys == null) {
                map.changedKeys = new LinkedHashSet<>();
            }
            changes += map.changedKeys.add(sortKey) ? 1 : 0;
            stopTrackingIfFutile();
        }
        markChanged(changed, column);
    }

    private void markChanged(Row changed, int column) {
        if (changedRows != null && (changed.changedColumns & (1L << column)) == 0) {
            if (changed.changedColumns == 0) {
                changedRows.add(changed);
            }
            changed.changedColumns |= 1L << column;
            changes++;
            stopTrackingIfFutile();
        }
    }

    private void stopTrackingIfFutile() {
        if (changes > entries && changes > entryCount()) {
            changedRows = null;
        }
    }

    private HeapTimers timers(int column) {
        return Objects.requireNonNull(timers[column]);
    }

    @Override
    public void addTimer(int column, long time, long tag, @Nullable Object value) {
        timers(column).add(key, hash, time, tag, value);
    }

    @Override
    public void removeTimer(int column, long time, long tag) {
        timers(column).remove(key, hash, time, tag);
    }

    @Override
    public @Nullable Timer firstTimer(int column) {
        return timers(column).firstTimer();
    }

    @Override
    public void pollTimer(int column) {
        timers(column).poll();
    }

    @Override
    public void forEachKey(ObjIntConsumer<Object> action) {
        allRows().forEach(each -> action.accept(each.key, each.hash));
    }

    private List<Row> allRows() {
        var all = new ArrayList<Row>(rows.size());
        rows.forEachEntry((rowKey, rowHash, value) -> all.add((Row) value));
        return all;
    }

    @Override
    public boolean isEmpty() {
        return entryCount() == 0;
    }

    @Override
    public long entryCount() {
        long count = entries;
        for (var column : timers) {
            count += column == null ? 0 : column.size();
        }
        return count;
    }

    private long changeCount() {
        long count = changes;
        for (var column : timers) {
            count += column == null ? 0 : column.changes();
        }
        return count;
    }

    @Override
    public boolean hasFewChanges() {
        return changedRows != null && changeCount() <= entryCount() / 2;
    }

    @Override
    public boolean isAsWritten() {
        return changedRows != null && changeCount() == 0;
    }

    @Override
    public void copyTo(StoreUpdates target) {
        rows.forEachEntry((rowKey, rowHash, value) -> {
            target.select(rowKey, rowHash);
            var cells = ((Row) value).cells;
            for (int column = 0; column < width; column++) {
                copyCell(column, cells[column], target);
            }
        });
        for (int column = 0; column < timers.length; column++) {
            if (timers[column] != null) {
                timers(column).copyTo(column, target);
            }
        }
    }

    private static void copyCell(int column, @Nullable Object cell, StoreUpdates target) {
        if (cell instanceof HeapMap map) {
            map.forEach((sortKey, value) -> target.put(column, sortKey, value));
        } else if (cell != null) {
            target.set(column, cell);
        }
    }

    @Override
    public void copyChangesTo(StoreUpdates target) {
        for (var changed : Objects.requireNonNull(changedRows)) {
            target.select(changed.key, changed.hash);
            for (long rest = changed.changedColumns; rest != 0; rest &= rest - 1) {
                int column = Long.numberOfTrailingZeros(rest);
                copyChangedCell(column, changed.cells[column], target);
            }
        }
        for (int column = 0; column < timers.length; column++) {
            if (timers[column] != null) {
                timers(column).copyChangesTo(column, target);
            }
        }
    }

    private static void copyChangedCell(int column, @Nullable Object cell, StoreUpdates target) {
        if (cell instanceof HeapMap map && map.isStored) {
            for (var sortKey : Objects.requireNonNull(map.changedKeys)) {
                var value = map.get(sortKey);
                if (value == null) {
                    target.remove(column, sortKey);
                } else {
                    target.put(column, sortKey, value);
                }
            }
            return;
        }
        if (cell == null || cell instanceof HeapMap) {
            target.clear(column);
        }
        copyCell(column, cell, target);
    }

    @Override
    public void recordFullSize(int bytes) {}

    @Override
    public void resetChanges() {
        for (var changed : changedRows == null ? allRows() : changedRows) {
            changed.changedColumns = 0;
            for (var cell : changed.cells) {
                if (cell instanceof HeapMap map) {
                    map.isStored = true;
                    map.changedKeys = null;
                }
            }
        }
        for (var column : timers) {
            if (column != null) {
                column.resetChanges();
            }
        }
        changedRows = new ArrayList<>();
        changes = 0;
    }
}
