package dev.gyre.stream.state;

import static dev.gyre.stream.state.HeapRows.ABSENT;

import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.state.StoreLayout.Shape;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntUnaryOperator;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@link OrderedStore} on the heap. Each key with state has one of the {@link HeapRows}, whose cells hold its values and
 * sorted maps.
 *
 * <p><b>Changes.</b> Between snapshots the rows mark their changed cells, and each map knows its changed keys. A row of the
 * last snapshot that becomes empty leaves a {@link Removal}. Tracking stops when there are more changes than entries,
 * which bounds its memory; the next snapshot is then a full one.
 */
final class HeapStore implements OrderedStore, IncrementalState {
    private static final Object NO_KEY = new Object();

    private final StoreLayout layout;
    private final HeapRows rows;

    /** By column, the timers; null for a value or map column, and until the first timer. */
    private final @Nullable HeapTimers[] timers;

    /** The number of cells in a row: one more than the last value or map column. */
    private final int width;

    /** The map columns, as bits. */
    private final long mapColumns;

    /** The selected key if it has no row. Otherwise it is not stored, which would cost the collector's barrier. */
    private Object absentKey = NO_KEY;

    private int hash;

    /** The row of the selected key, or {@link HeapRows#ABSENT}. */
    private int row = ABSENT;

    /** The number of values and map entries. */
    private long entries;

    /** The rows of the last snapshot that have become empty since, or null if changes are not tracked. */
    private @Nullable List<Removal> removals;

    /** The number of changed values and map entries. */
    private long changes;

    /** A key whose row is gone, and the columns that may have been in it, as bits. */
    private record Removal(Object key, int hash, long columns) {}

    HeapStore(StoreLayout layout) {
        this.layout = layout;
        this.timers = new HeapTimers[layout.columns().size()];
        long maps = 0;
        for (int column = 0; column < timers.length; column++) {
            var shape = layout.columns().get(column).shape();
            maps |= shape == Shape.MAP ? 1L << column : 0;
        }
        this.width = layout.width();
        this.mapColumns = maps;
        this.rows = new HeapRows(width);
    }

    @Override
    public StoreLayout layout() {
        return layout;
    }

    @Override
    public long prefetch(int ofHash, int depth) {
        return rows.prefetch(ofHash, depth);
    }

    @Override
    public void select(Object newKey, int newHash) {
        hash = newHash;
        row = rows.find(newKey, newHash);
        if (row == ABSENT) {
            absentKey = newKey;
        }
    }

    private Object key() {
        return row == ABSENT ? absentKey : rows.key(row);
    }

    @Override
    public @Nullable Object get(int column) {
        return row == ABSENT ? null : rows.get(row, column);
    }

    @Override
    public void set(int column, Object value) {
        if (row == ABSENT) {
            row = rows.add(absentKey, hash);
        }
        entries += rows.get(row, column) == null ? 1 : 0;
        rows.set(row, column, value);
        markChanged(column);
    }

    @Override
    public void clear(int column) {
        var cell = get(column);
        if (cell == null) {
            return;
        }
        entries -= isMap(column) ? Math.max(1, ((HeapMap) cell).size()) : 1;
        rows.set(row, column, null);
        markChanged(column);
        if (rows.isEmpty(row)) {
            removeRow();
        }
    }

    private void removeRow() {
        absentKey = rows.key(row);
        if (removals != null) {
            long columns = rows.changedColumns(row);
            if (rows.isNew(row)) {
                changes -= Long.bitCount(columns);
            } else {
                removals.add(new Removal(absentKey, hash, columns));
            }
        }
        rows.remove(row);
        row = ABSENT;
    }

    private boolean isMap(int column) {
        return (mapColumns & (1L << column)) != 0;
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
            markChanged(column, map, sortKey);
        } else {
            set(column, new HeapMap(sortKey, value, layout.types()));
        }
    }

    @Override
    public void remove(int column, Object sortKey) {
        if (get(column) instanceof HeapMap map && map.remove(sortKey)) {
            if (map.size() == 0) {
                clear(column);
            } else {
                entries--;
                markChanged(column, map, sortKey);
            }
        }
    }

    private void markChanged(int column, HeapMap map, Object sortKey) {
        if (removals != null && map.isStored) {
            if (map.changedKeys == null) {
                map.changedKeys = new LinkedHashSet<>();
            }
            changes += map.changedKeys.add(sortKey) ? 1 : 0;
            stopTrackingIfFutile();
        }
        markChanged(column);
    }

    private void markChanged(int column) {
        if (removals != null && rows.markChanged(row, column)) {
            changes++;
            stopTrackingIfFutile();
        }
    }

    private void stopTrackingIfFutile() {
        if (changes > entries && changes > entryCount()) {
            removals = null;
        }
    }

    @Override
    public void addTimer(int column, long time, long tag, @Nullable Object value) {
        var known = timers[column];
        if (known == null) {
            known = new HeapTimers(layout.types());
            timers[column] = known;
        }
        known.add(key(), hash, time, tag, value);
    }

    @Override
    public void removeTimer(int column, long time, long tag) {
        var known = timers[column];
        if (known != null) {
            known.remove(key(), hash, time, tag);
        }
    }

    @Override
    public @Nullable Timer firstTimer(int column) {
        var known = timers[column];
        return known == null ? null : known.firstTimer();
    }

    @Override
    public void pollTimer(int column) {
        Objects.requireNonNull(timers[column]).poll();
    }

    @Override
    public KeyScan scanKeys() {
        var keys = new Object[rows.size()];
        var hashes = new int[keys.length];
        for (int each = rows.next(0), i = 0; each != ABSENT; each = rows.next(each + 1), i++) {
            keys[i] = rows.key(each);
            hashes[i] = rows.hash(each);
        }
        return new KeyScan() {
            private int at;

            @Override
            public boolean next(int max, ObjIntConsumer<Object> action) {
                for (int left = max; left > 0 && at < keys.length; left--, at++) {
                    action.accept(keys[at], hashes[at]);
                }
                return at < keys.length;
            }
        };
    }

    @Override
    public boolean isEmpty() {
        return entries == 0 && entryCount() == 0;
    }

    @Override
    public long keyCount() {
        return rows.size();
    }

    @Override
    public long timerCount(int column) {
        var known = timers[column];
        return known == null ? 0 : known.size();
    }

    @Override
    public long valueCount() {
        return entries;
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
    public boolean foldsChanges() {
        return true;
    }

    @Override
    public void recordFullSize(int bytes) {}

    @Override
    public boolean hasFewChanges() {
        return removals != null && changeCount() <= entryCount() / 2;
    }

    @Override
    public boolean isAsWritten() {
        return removals != null && changeCount() == 0;
    }

    @Override
    public void copyTo(StoreUpdates target) {
        for (int each = rows.next(0); each != ABSENT; each = rows.next(each + 1)) {
            target.select(rows.key(each), rows.hash(each));
            for (int column = 0; column < width; column++) {
                copyCell(column, rows.get(each, column), target);
            }
        }
        for (int column = 0; column < timers.length; column++) {
            var known = timers[column];
            if (known != null) {
                known.copyTo(column, target);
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

    private void copyChangesTo(StoreUpdates target) {
        for (var removal : Objects.requireNonNull(removals)) {
            target.select(removal.key, removal.hash);
            for (long rest = removal.columns; rest != 0; rest &= rest - 1) {
                target.clear(Long.numberOfTrailingZeros(rest));
            }
        }
        for (int each = rows.nextChanged(0); each != ABSENT; each = rows.nextChanged(each + 1)) {
            target.select(rows.key(each), rows.hash(each));
            for (long rest = rows.changedColumns(each); rest != 0; rest &= rest - 1) {
                int column = Long.numberOfTrailingZeros(rest);
                copyChangedCell(column, rows.get(each, column), target);
            }
        }
        for (int column = 0; column < timers.length; column++) {
            var known = timers[column];
            if (known != null) {
                known.copyChangesTo(column, target);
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
    public void write(ValueWriter out) {
        var section = new StoreSection(layout, out);
        copyTo(section);
        section.end();
    }

    @Override
    public void write(ValueWriter out, ObservedTypes keys, ObservedTypes states) {
        var section = new StoreSection(layout, out, layout.observer(keys, states));
        copyTo(section);
        section.end();
    }

    @Override
    public void writeChanges(ValueWriter out, ObservedTypes keys, ObservedTypes states) {
        var section = new StoreSection(layout, out, layout.observer(keys, states));
        copyChangesTo(section);
        section.end();
    }

    @Override
    public void observeTypes(ObservedTypes keys, ObservedTypes states) {
        copyTo(layout.observer(keys, states));
    }

    @Override
    public void resetChanges() {
        if (mapColumns != 0) {
            IntUnaryOperator next = removals == null ? rows::next : rows::nextChanged;
            for (int each = next.applyAsInt(0); each != ABSENT; each = next.applyAsInt(each + 1)) {
                resetMaps(each);
            }
        }
        for (var column : timers) {
            if (column != null) {
                column.resetChanges();
            }
        }
        rows.clearMarks();
        removals = new ArrayList<>();
        changes = 0;
    }

    private void resetMaps(int ofRow) {
        for (long rest = mapColumns; rest != 0; rest &= rest - 1) {
            if (rows.get(ofRow, Long.numberOfTrailingZeros(rest)) instanceof HeapMap map) {
                map.isStored = true;
                map.changedKeys = null;
            }
        }
    }
}
