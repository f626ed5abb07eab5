package dev.gyre.stream.state;

import static dev.gyre.stream.state.StoreSection.code;

import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import java.util.ArrayList;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The {@link OrderedStore} in memory. The row of a key selects it, and sets its values and the entries of its small maps. Each entry
 * of a large {@link LogMap}, and each of the {@link LogTimers}, is a row of its own, so that changing one logs only that.
 */
final class LogStore extends LogRows implements OrderedStore {
    /** The most entries of a map that is packed with its row. */
    private static final int MAX_SMALL_ENTRIES = 16;

    /** The length of a row from which its maps count as large. */
    private static final int MAX_ROW_BYTES = 1 << 10;

    private final StoreLayout layout;

    /** The number of cells in a row: one more than the last value or map column. */
    private final int width;

    /** The columns whose values are converted, as bits. */
    private final long convertedColumns;

    /** By column, the timers; null for a value or map column, and until the first timer. */
    private final @Nullable LogTimers[] timers;

    private int keys;

    /** The number of values and map entries. */
    private long entries;

    LogStore(StoreLayout layout) {
        super(layout.types());
        this.layout = layout;
        this.width = layout.width();
        this.timers = new LogTimers[layout.columns().size()];
        long converted = 0;
        for (int column = 0; column < width; column++) {
            converted |= layout.columns().get(column).format().isPresent() ? 1L << column : 0;
        }
        this.convertedColumns = converted;
    }

    @Override
    RowPacker packerOf(Workspace workspace) {
        return workspace.ofStores(types);
    }

    @Override
    public StoreLayout layout() {
        return layout;
    }

    @Override
    public boolean keepsObjects() {
        return true;
    }

    @Override
    public void select(Object key, int hash) {
        packer().select(this, key, hash);
    }

    private static @Nullable Object[] cellsOf(OpenRow row) {
        return (Object[]) Objects.requireNonNull(row.value);
    }

    @Override
    public @Nullable Object get(int column) {
        return row().value instanceof Object[] cells ? cells[column] : null;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // spares the collector's barrier for a value that was changed in place
    public void set(int column, Object value) {
        var row = row();
        if (row.isVacant()) {
            row.value = new Object[width];
            keys++;
        }
        var cells = cellsOf(row);
        if (cells[column] != value) {
            entries += cells[column] == null ? 1 : 0;
            cells[column] = value;
        }
        row.isDirty = true;
    }

    @Override
    public void clear(int column) {
        var cell = get(column);
        if (cell == null) {
            return;
        }
        var row = row();
        cellsOf(row)[column] = null;
        row.vanished |= 1L << column;
        row.isDirty = true;
        entries--;
        if (cell instanceof LogMap map) {
            entries -= map.size() - 1;
            for (boolean hasEntry = map.isLarge && map.first(); hasEntry; hasEntry = map.next()) {
                kill(map);
            }
        }
        for (var other : cellsOf(row)) {
            if (other != null) {
                return;
            }
        }
        row.value = null;
        keys--;
    }

    @Override
    public @Nullable Object get(int column, Object sortKey) {
        return get(column) instanceof LogMap map && map.find(sortKey) ? valueAt(map, column) : null;
    }

    @Override
    public long size(int column) {
        return get(column) instanceof LogMap map ? map.size() : 0;
    }

    @Override
    public Map.@Nullable Entry<Object, Object> seek(
            int column, @Nullable Object from, boolean isAscending, boolean isInclusive) {
        return get(column) instanceof LogMap map && map.seek(from, isAscending, isInclusive)
                ? Map.entry(map.sortKey(), valueAt(map, column))
                : null;
    }

    /** Returns the value at the cursor of a map, and keeps it as an object if there is room. */
    private Object valueAt(LogMap map, int column) {
        var value = map.value();
        if (value == null) {
            value = unpackEntry(map, column);
            var space = packer().space;
            if (space == null || space.hasRoomForObjects()) {
                map.setObjects(map.key(), value);
                map.warm();
                charge(packer().heapOfEntry());
            }
        }
        return value;
    }

    private Object unpackEntry(LogMap map, int column) {
        var in = packer().reader(log.read(SortedEntries.addressOf(map.place())));
        readKey(in);
        in.readLong();
        packer().next(in);
        return fromStored(column, packer().next(in));
    }

    @Override
    public void put(int column, Object sortKey, Object value) {
        if (!(get(column) instanceof LogMap map)) {
            set(column, new LogMap(sortKey, value, types));
            row().hasMap = true;
            return;
        }
        if (map.find(sortKey)) {
            if (map.isLarge) {
                kill(map);
                charge(packer().heapOfEntry());
            }
            map.setObjects(map.key(), value);
            map.warm();
        } else {
            map.insert(sortKey, value);
            entries++;
            if (map.size() > MAX_SMALL_ENTRIES || map.isLarge) {
                added(value);
            }
        }
        if (!map.isLarge) {
            row().isDirty = true;
        }
    }

    @Override
    public void remove(int column, Object sortKey) {
        if (!(get(column) instanceof LogMap map) || !map.find(sortKey)) {
            return;
        }
        if (map.size() == 1) {
            clear(column);
            return;
        }
        var row = row();
        if (!map.isLarge) {
            row.vanished |= 1L << column;
            row.isDirty = true;
        } else {
            if (map.place() != 0 && log.isTracked()) {
                var out = begin(row);
                out.writeLong(code(StoreSection.REMOVE, column));
                out.write(map.sortKey());
                logRemoval(out, row.hash);
            }
            kill(map);
        }
        map.remove();
        entries--;
    }

    /** Gives up the packed form and the object of the entry at the cursor of a large map. Its place still shows that it had one. */
    private void kill(LogMap map) {
        long place = map.place();
        if (SortedEntries.addressOf(place) != RowLog.NONE) {
            log.kill(SortedEntries.addressOf(place), SortedEntries.tagOf(place));
            map.setPlace(SortedEntries.placeOf(SortedEntries.tagOf(place), RowLog.NONE, true));
        }
        if (map.isHeld()) {
            charge(-packer().heapOfEntry());
        }
    }

    /** Counts a new map entry or timer, and now and then measures its value. */
    void added(@Nullable Object value) {
        if (value != null && convertedColumns == 0 && packer().takesSampleOfEntry()) {
            NonInlinedCall.run(() -> measure(value));
        }
        charge(packer().heapOfEntry());
    }

    private void measure(Object value) {
        try {
            var out = packer().begin();
            out.write(value);
            packer().measuredEntry(out.offset());
        } catch (RuntimeException e) {
            failed(e);
        }
    }

    @Override
    public void addTimer(int column, long time, long tag, @Nullable Object value) {
        var known = timers[column];
        if (known == null) {
            known = new LogTimers(this, column);
            timers[column] = known;
        }
        var selection = selection();
        known.add(selection.key, selection.hash, time, tag, value);
    }

    @Override
    public void removeTimer(int column, long time, long tag) {
        var known = timers[column];
        if (known != null) {
            var selection = selection();
            known.remove(selection.key, selection.hash, time, tag);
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
        var found = new ArrayList<Map.Entry<Object, Integer>>();
        forEachRow(row -> found.add(Map.entry(row.key, row.hash)));
        var rest = found.iterator();
        return (max, action) -> {
            for (int left = max; left > 0 && rest.hasNext(); left--) {
                var next = rest.next();
                action.accept(next.getKey(), next.getValue());
            }
            return rest.hasNext();
        };
    }

    @Override
    public void copyTo(StoreUpdates target) {
        forEachRow(row -> {
            target.select(row.key, row.hash);
            var cells = cellsOf(row);
            for (int column = 0; column < width; column++) {
                if (cells[column] instanceof LogMap map) {
                    for (boolean hasEntry = map.first(); hasEntry; hasEntry = map.next()) {
                        var value = map.value();
                        target.put(column, map.sortKey(), value == null ? unpackEntry(map, column) : value);
                    }
                } else if (cells[column] != null) {
                    target.set(column, Objects.requireNonNull(cells[column]));
                }
            }
        });
        for (var column : timers) {
            if (column != null) {
                column.copyTo(target);
            }
        }
    }

    @Override
    public boolean isEmpty() {
        return entries == 0 && entryCount() == 0;
    }

    @Override
    public long keyCount() {
        return keys;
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

    StoreUpdates observer() {
        return packer().observer(layout);
    }

    /** Logs what has been written as a map entry or a timer, and returns its address. */
    int appendEntry(ValueWriter out, int hash) {
        packer().measuredEntry(out.offset());
        return log.append(out.array(), out.offset(), hash, 0);
    }

    @Override
    LogRows copyWith(Types other) {
        var copy = new LogStore(new StoreLayout(layout.operator(), layout.columns(), layout.dropped(), other));
        copyTo(copy);
        return copy;
    }

    @Override
    void writeKey(Object key, ValueWriter out) {
        out.writeLong(StoreSection.SELECT);
        out.write(key);
    }

    @Override
    Object readKey(ValueReader in) {
        in.readLong();
        return packer().next(in);
    }

    @Override
    void readValue(ValueReader in, OpenRow row) {
        var cells = new Object[width];
        while (in.remaining() > 0) {
            long code = in.readLong();
            int column = StoreSection.columnOf(code);
            var operand = packer().next(in);
            if (code == code(StoreSection.SET, column)) {
                cells[column] = fromStored(column, operand);
            } else {
                row.hasMap = true;
                readEntry(cells, column, operand, fromStored(column, packer().next(in)));
            }
        }
        row.value = cells;
    }

    private void readEntry(Object[] cells, int column, Object sortKey, Object value) {
        if (cells[column] instanceof LogMap map) {
            map.find(sortKey);
            map.insert(sortKey, value);
        } else {
            cells[column] = new LogMap(sortKey, value, types);
        }
    }

    private boolean isConverted(int column) {
        return (convertedColumns & 1L << column) != 0;
    }

    private Object fromStored(int column, Object stored) {
        return isConverted(column) ? layout.fromStored(column, stored) : stored;
    }

    private void writeValue(ValueWriter out, int column, Object value) {
        out.write(isConverted(column) ? layout.toStored(column, value) : value);
    }

    @Override
    void pack(OpenRow row) {
        if (row.hasMap && !row.isVacant()) {
            separateMaps(row, MAX_SMALL_ENTRIES);
        }
        boolean hasLost = row.vanished != 0 && mayBeStored(row);
        if (hasLost) {
            NonInlinedCall.run(() -> logLoss(row));
        }
        if (row.isVacant()) {
            drop(row);
            return;
        }
        var out = writeCells(row);
        if (out.offset() > MAX_ROW_BYTES && separateMaps(row, 0)) {
            pack(row);
        } else {
            put(row, out, !hasLost);
            row.vanished = 0;
        }
    }

    /** Makes the maps of a row large that have more than {@code maxEntries}, and returns whether any was not before. */
    private static boolean separateMaps(OpenRow row, int maxEntries) {
        boolean hasChanged = false;
        var cells = cellsOf(row);
        row.hasLargeMap = false;
        for (int column = 0; column < cells.length; column++) {
            if (cells[column] instanceof LogMap map && (map.isLarge || map.size() > maxEntries)) {
                row.vanished |= map.isLarge ? 0 : 1L << column;
                row.hasLargeMap = true;
                hasChanged |= !map.isLarge;
                map.isLarge = true;
            }
        }
        return hasChanged;
    }

    /** Clears the columns that have lost anything. The row that follows sets what is left. */
    private void logLoss(OpenRow row) {
        var out = begin(row);
        for (long rest = row.vanished; rest != 0; rest &= rest - 1) {
            out.writeLong(code(StoreSection.CLEAR, Long.numberOfTrailingZeros(rest)));
        }
        logRemoval(out, row.hash);
    }

    /** Writes the values and small maps of a row. */
    private ValueWriter writeCells(OpenRow row) {
        var observer = observer();
        if (row.address == RowLog.NONE) {
            observer.select(row.key, row.hash);
        }
        var cells = cellsOf(row);
        var out = begin(row);
        boolean hasConverted = false;
        for (int column = 0; column < cells.length; column++) {
            var cell = cells[column];
            if (cell instanceof LogMap map) {
                for (boolean hasEntry = !map.isLarge && map.first(); hasEntry; hasEntry = map.next()) {
                    writeEntry(out, column, map);
                }
            } else if (cell != null) {
                observer.set(column, cell);
                out.writeLong(code(StoreSection.SET, column));
                writeValue(out, column, cell);
            }
            hasConverted |= cell != null && isConverted(column);
        }
        row.isPlain = out.hasWrittenOnlyPlainValues() && !hasConverted;
        return out;
    }

    private void writeEntry(ValueWriter out, int column, LogMap map) {
        var value = Objects.requireNonNull(map.value());
        observer().put(column, map.sortKey(), value);
        out.writeLong(code(StoreSection.PUT, column));
        out.write(map.sortKey());
        writeValue(out, column, value);
    }

    @Override
    long sweepMaps(OpenRow row, Drop drop) {
        long held = 0;
        var cells = cellsOf(row);
        for (int i = 0; i < cells.length; i++) {
            int column = i;
            if (cells[column] instanceof LogMap map && map.isLarge) {
                held += sweep(map, drop, () -> packEntry(row, column, map));
            }
        }
        return held;
    }

    private void packEntry(OpenRow row, int column, LogMap map) {
        var out = begin(row);
        writeEntry(out, column, map);
        boolean isPlain = out.hasWrittenOnlyPlainValues() && !isConverted(column);
        map.setPlace(SortedEntries.placeOf(out.offset(), appendEntry(out, row.hash), isPlain));
    }

    @Override
    long sweepTimers(Drop drop) {
        long held = 0;
        for (var column : timers) {
            held += column == null ? 0 : sweep(column, drop, column::pack);
        }
        return held;
    }

    private long sweep(SortedEntries sorted, Drop drop, Runnable packCurrent) {
        try {
            return sorted.sweep(drop, packCurrent) * packer().heapOfEntry();
        } catch (RuntimeException e) {
            failed(e);
            return 0;
        }
    }

    @Override
    void moveMaps(OpenRow row, IntUnaryOperator moves) {
        for (var cell : cellsOf(row)) {
            if (cell instanceof LogMap map && map.isLarge) {
                map.move(moves);
            }
        }
    }

    @Override
    void moveTimers(IntUnaryOperator moves) {
        for (var column : timers) {
            if (column != null) {
                column.move(moves);
            }
        }
    }

    @Override
    void writePrologue(ValueWriter out, RowLog.View view, int keptSections) {
        StoreSection.writeColumns(layout, out);
    }

    @Override
    void writeEpilogue(ValueWriter out) {
        out.writeLong(StoreSection.END);
    }
}
