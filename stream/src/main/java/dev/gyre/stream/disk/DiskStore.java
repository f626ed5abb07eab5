package dev.gyre.stream.disk;

import static dev.gyre.stream.rows.RowsReference.RANGE_BYTES;
import static dev.gyre.stream.state.StoreSection.code;

import dev.gyre.core.Timer;
import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.rows.Preamble;
import dev.gyre.stream.rows.RowsReference;
import dev.gyre.stream.state.GroupStates;
import dev.gyre.stream.state.NonInlinedCall;
import dev.gyre.stream.state.OrderedStore;
import dev.gyre.stream.state.SortKeys;
import dev.gyre.stream.state.StoreLayout;
import dev.gyre.stream.state.StoreSection;
import dev.gyre.stream.state.StoreUpdates;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The ordered store on disk. One row holds all values and small maps of a key, so most records cost at most one read. A map
 * that outgrows a page becomes a {@link PagedMap}, of which the row holds only the root. Timers are in
 * {@link DiskTimers}.
 *
 * <p>A value is serialized when its row is written back, or earlier if its size is needed. A map entry or a timer is
 * serialized when it is put. Only repeated puts of a large entry are {@linkplain DeferredPuts deferred}.
 */
final class DiskStore extends DiskRows<DiskStore.State> implements OrderedStore {
    private static final Object NO_KEY = new Object();
    private static final byte[] NO_BYTES = {};

    /** The code of an update is its column times this, plus its operation. */
    private static final long CODES_PER_COLUMN = code(0, 1);

    /** The root of a map is read and written with the row of its key, so it is no larger than a page. */
    private static final int MAX_ROOT_ENTRIES = 64;

    private final StoreLayout layout;
    private final Comparator<Object> order;
    private final StoreUpdates observer;
    private final Pages pages;
    private final PageBounds bounds;
    private final DeferredPuts deferred = new DeferredPuts();
    private final TypicalSize keySize = new TypicalSize();

    /** By value or map column, the size of its values. */
    private final TypicalSize[] sizes;

    /** By column, the timers; null until the first. */
    private final @Nullable DiskTimers[] timers;

    private Object key = NO_KEY;
    private int hash;
    /** The row of the selected key, once it has been looked up. */
    private @Nullable State selected;

    /** The number of values and map entries. */
    private long entries;

    /** The row of a key. */
    final class State extends KeyRow {
        /** By column: null, a value or its {@link Cell}, or the {@link Cells} or {@link PagedMap} of a map. */
        private final @Nullable Object[] columns = new Object[sizes.length];

        State(Object key) {
            super(key);
        }

        @Override
        boolean isVacant() {
            for (var column : columns) {
                if (column != null) {
                    return false;
                }
            }
            return true;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // rows are compared by identity
        boolean isPinned() {
            return current() == this;
        }

        @Override
        long measure() {
            long bytes = overheadBytes() + (isVacant() ? 0 : HEAP_PER_BYTE * keyBytes());
            for (int column = 0; column < columns.length; column++) {
                bytes += switch (columns[column]) {
                    case null -> 0;
                    case Cell value -> Cell.heapBytes(1, value.bytes.length);
                    case SortedCells map -> map.heapBytes();
                    case Object value -> measure(column, value);
                };
            }
            return bytes;
        }

        private long keyBytes() {
            if (!keySize.isKnown(key)) {
                keySize.measured(key, rowKey(this).length - RANGE_BYTES);
            }
            return keySize.bytes();
        }

        /** Measures a value, and keeps the bytes of one that may be expensive to serialize. */
        private long measure(int column, Object value) {
            if (!sizes[column].isKnown(value)) {
                var bytes = NonInlinedCall.get(() -> encodeValue(column, value));
                if (!sizes[column].measured(value, bytes.length)) {
                    columns[column] = new Cell(NO_KEY, bytes, value);
                    return Cell.heapBytes(1, bytes.length);
                }
            }
            return (long) HEAP_PER_BYTE * sizes[column].bytes();
        }

        @Override
        void writeTo(RowStore.Batch batch) {
            var items = new byte[columns.length][];
            for (int column = 0; column < columns.length; column++) {
                items[column] = switch (columns[column]) {
                    case null -> NO_BYTES;
                    case Cell value -> value.bytes;
                    case Cells map -> NO_BYTES;
                    case PagedMap map -> encodeRoot(column, map);
                    case Object value -> encodeValue(column, value);
                };
            }
            store(this, isVacant() ? null : codec.build(row -> writeItems(items, row)), batch);
        }

        private void writeItems(byte[][] items, BytesOut row) {
            for (int column = 0; column < columns.length; column++) {
                if (columns[column] instanceof Cells map) {
                    map.writeTo(row, false);
                } else if (columns[column] != null) {
                    RowsReference.writeItem(columns[column] instanceof PagedMap, items[column], row);
                }
            }
        }

        @Override
        void evicted() {
            forget(this);
        }
    }

    /** The cells of one key's maps. It does not refer to the key's row, which may be evicted before the pages are. */
    private final class MapEntries implements Pages.Kind {
        private final byte[] selection;

        MapEntries(byte[] selection) {
            this.selection = selection;
        }

        @Override
        public Cells newCells() {
            return new Cells(order);
        }

        @Override
        public Cell decode(byte[] bytes) {
            var in = codec.reader(bytes, 0);
            codec.next(in);
            return new Cell(codec.next(in), bytes, in.offset());
        }

        @Override
        public byte[] header() {
            return selection;
        }
    }

    DiskStore(RowCache cache, StoreLayout layout) {
        super(cache, new RowCodec(layout.operator(), layout.types(), cache.budget()));
        this.layout = layout;
        this.order = SortKeys.order(layout.types());
        this.observer = layout.observer(codec.keyTypes, codec.stateTypes);
        this.pages = new Pages(cache, codec, this::resizeStored);
        this.bounds =
                new PageBounds(codec, order, MAX_ROOT_ENTRIES, UnaryOperator.identity(), UnaryOperator.identity());
        this.timers = new DiskTimers[layout.columns().size()];
        this.sizes = new TypicalSize[layout.width()];
        Arrays.setAll(sizes, column -> new TypicalSize());
    }

    @Override
    State decode(Object rowKey, byte @Nullable [] value) {
        var state = new State(rowKey);
        if (value != null) {
            RowsReference.forEachItem(
                    value,
                    (isInternal, from, to) -> decodeItem(state, isInternal, Arrays.copyOfRange(value, from, to)));
        }
        return state;
    }

    private void decodeItem(State state, boolean isInternal, byte[] item) {
        var in = codec.reader(item, 0);
        long code = (Long) codec.next(in);
        int column = (int) (code / CODES_PER_COLUMN);
        if (isInternal) {
            newPagedMap(state, column).readRoot(in);
        } else if (code % CODES_PER_COLUMN != StoreSection.SET) {
            var map = state.columns[column] instanceof Cells begun ? begun : new Cells(order);
            map.append(new Cell(codec.next(in), item, in.offset()));
            state.columns[column] = map;
        } else if (item.length <= TypicalSize.MAX_BYTES) {
            state.columns[column] = decoded(column, null, codec.next(in));
        } else {
            state.columns[column] = new Cell(NO_KEY, item, in.offset());
        }
    }

    /** Converts a value that has been read. Its types are new if it stems from the files of a snapshot. */
    private Object decoded(int column, @Nullable Object sortKey, Object stored) {
        var value = layout.fromStored(column, stored);
        if (codec.stateTypes.isIncomplete() && sortKey == null) {
            observer.set(column, value);
        } else if (codec.stateTypes.isIncomplete() && sortKey != null) {
            observer.put(column, sortKey, value);
        }
        return value;
    }

    private PagedMap newPagedMap(State state, int column) {
        var map = new PagedMap(pages, new MapEntries(encodeSelection(state.key)), bounds);
        state.columns[column] = map;
        return map;
    }

    private byte[] encodeValue(int column, Object value) {
        observer.set(column, value);
        return codec.encode(out -> {
            out.writeLong(code(StoreSection.SET, column));
            out.write(layout.toStored(column, value));
        });
    }

    private byte[] encodeRoot(int column, PagedMap map) {
        return codec.encode(out -> {
            out.writeLong(code(StoreSection.PUT, column));
            map.writeRoot(out);
        });
    }

    private byte[] encodeSelection(Object ofKey) {
        return codec.encode(out -> {
            out.writeLong(StoreSection.SELECT);
            out.write(ofKey);
        });
    }

    @Override
    public StoreLayout layout() {
        return layout;
    }

    @Override
    public void select(Object newKey, int newHash) {
        key = newKey;
        hash = newHash;
        selected = null;
    }

    /** Returns the row of the selected key. Any page but the last may be evicted. */
    private State state() {
        if (selected == null) {
            selected = lookUp(key);
        } else {
            cache.makeRoom();
        }
        return selected;
    }

    @Override
    public @Nullable Object get(int column) {
        var stored = state().columns[column];
        return stored instanceof Cell cell ? cell.value(codec, read -> decoded(column, null, read)) : stored;
    }

    @Override
    public void set(int column, Object value) {
        var state = state();
        entries += state.columns[column] == null ? 1 : 0;
        state.columns[column] = value;
        changed(state);
    }

    private void changed(State state) {
        cache.changed(state);
        noteChange(key, hash);
    }

    @Override
    public void clear(int column) {
        if (layout.columns().get(column).shape() == StoreLayout.Shape.MAP) {
            applyDeferred();
        }
        var state = state();
        var cleared = state.columns[column];
        if (cleared == null) {
            return;
        }
        entries -= Math.max(1, size(cleared));
        if (cleared instanceof PagedMap map) {
            map.clear();
        }
        state.columns[column] = null;
        changed(state);
    }

    @Override
    public @Nullable Object get(int column, Object sortKey) {
        var cell = state().columns[column] instanceof SortedCells map ? map.get(sortKey) : null;
        return cell == null ? null : valueOf(column, cell);
    }

    private Object valueOf(int column, Cell cell) {
        var newer = deferred.isEmpty() ? null : deferred.get(addressOf(column, cell.sortKey));
        return newer != null ? newer : cell.value(codec, read -> decoded(column, cell.sortKey, read));
    }

    private DeferredPuts.Address addressOf(int column, Object sortKey) {
        return new DeferredPuts.Address(key, hash, column, sortKey);
    }

    @Override
    public long size(int column) {
        return size(state().columns[column]);
    }

    private static long size(@Nullable Object map) {
        return map instanceof Cells small ? small.size() : map instanceof PagedMap large ? large.size() : 0;
    }

    @Override
    public Map.@Nullable Entry<Object, Object> seek(
            int column, @Nullable Object from, boolean isAscending, boolean isInclusive) {
        var cell = state().columns[column] instanceof SortedCells map ? map.seek(from, isAscending, isInclusive) : null;
        return cell == null ? null : Map.entry(cell.sortKey, valueOf(column, cell));
    }

    @Override
    public void put(int column, Object sortKey, Object value) {
        if (!deferred.isEmpty() && deferred.defer(addressOf(column, sortKey), value)) {
            noteChange(key, hash);
            return;
        }
        if (deferred.heapBytes() > cache.bytes()) { // so the cache has evicted some of them
            applyDeferred();
        }
        int bytes = putNow(column, sortKey, value);
        if (DeferredPuts.isLarge(bytes)) {
            deferred.serialized(addressOf(column, sortKey), bytes);
        }
    }

    @Override
    long writeBack() {
        applyDeferred();
        return super.writeBack();
    }

    @Override
    void unpin() {
        applyDeferred();
        selected = null;
        pages.unpin();
        super.unpin();
    }

    @Override
    long uncachedBytes() {
        return deferred.heapBytes();
    }

    private void applyDeferred() {
        if (!deferred.isEmpty()) {
            var selectedKey = key;
            int selectedHash = hash;
            deferred.drain().forEach((address, value) -> {
                select(address.key(), address.hash());
                putNow(address.column(), address.sortKey(), value);
            });
            select(selectedKey, selectedHash);
        }
    }

    /** Serializes and stores an entry, and returns its size. */
    private int putNow(int column, Object sortKey, Object value) {
        var state = state();
        if (state.columns[column] == null) {
            SortKeys.compare(sortKey, sortKey); // rejects a type without an order, as any later entry would
        }
        var bytes = codec.encode(out -> {
            out.writeLong(code(StoreSection.PUT, column));
            out.write(sortKey);
            out.write(layout.toStored(column, value));
        });
        var cell = new Cell(sortKey, bytes, value);
        long before = size(state.columns[column]);
        if (state.columns[column] instanceof PagedMap map) {
            map.put(cell);
        } else {
            putInRow(state, column, cell);
        }
        entries += size(state.columns[column]) - before;
        observer.put(column, sortKey, value);
        changed(state);
        return bytes.length;
    }

    private void putInRow(State state, int column, Cell cell) {
        var small = state.columns[column] instanceof Cells existing ? existing : new Cells(order);
        small.put(cell);
        state.columns[column] = small;
        if (small.isOversize()) {
            var upper = small.split(cell);
            var large = newPagedMap(state, column);
            large.addPage(small);
            large.addPage(upper);
        }
    }

    @Override
    public void remove(int column, Object sortKey) {
        if (!deferred.isEmpty()) {
            deferred.forget(addressOf(column, sortKey));
        }
        var state = state();
        if (state.columns[column] instanceof SortedCells map && map.remove(sortKey)) {
            entries--;
            if (size(state.columns[column]) == 0) {
                state.columns[column] = null;
            }
            changed(state);
        }
    }

    private DiskTimers timers(int column) {
        var known = timers[column];
        if (known == null) {
            known = new DiskTimers(column, pages, codec);
            timers[column] = known;
        }
        return known;
    }

    @Override
    public void addTimer(int column, long time, long tag, @Nullable Object value) {
        cache.makeRoom();
        if (timers(column).add(key, hash, time, tag, value)) {
            observer.select(key, hash);
            observer.addTimer(column, time, tag, value);
            noteChange(key, hash);
        }
    }

    @Override
    public void removeTimer(int column, long time, long tag) {
        removeTimer(column, key, hash, time, tag);
    }

    private void removeTimer(int column, Object ofKey, int ofHash, long time, long tag) {
        cache.makeRoom();
        if (timers(column).remove(ofKey, ofHash, time, tag)) {
            noteChange(ofKey, ofHash);
        }
    }

    @Override
    public @Nullable Timer firstTimer(int column) {
        var known = timers[column];
        return known == null ? null : known.first();
    }

    @Override
    public void pollTimer(int column) {
        var first = Objects.requireNonNull(firstTimer(column));
        removeTimer(column, first.key(), first.hash(), first.time(), first.tag());
    }

    @Override
    public boolean isEmpty() {
        return entryCount() == 0;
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
    public void copyTo(StoreUpdates target) {
        var bytes = new BytesOut();
        write(new ValueWriter(layout.types(), bytes, layout.operator()));
        var in = new ValueReader(layout.types(), new BytesIn(bytes.toBytes(), layout.operator()));
        StoreSection.read(GroupStates.readLong(in), in, layout, target);
    }

    @Override
    public void readFrom(ValueReader in) {
        long columns = GroupStates.readLong(in);
        if (columns == RowsReference.MARKER) {
            restore(in, this::readFrom);
        } else {
            StoreSection.read(columns, in, layout, this);
        }
    }

    @Override
    Preamble newPreamble() {
        return codec.preamble(
                out -> StoreSection.writeColumns(layout, out),
                codec.encode(out -> out.writeLong(StoreSection.SELECT)),
                codec.encode(out -> out.writeLong(StoreSection.END)));
    }

    @Override
    boolean hasLayoutOf(Preamble stored) {
        return newPreamble().equals(stored);
    }

    @Override
    long pageRange() {
        return pages.count() == 0 ? 0 : pages.range();
    }

    @Override
    void writeDetails(ValueWriter out) {
        out.writeLong(entries);
        pages.writeDetails(out);
        for (var column : timers) {
            out.write(column != null && column.size() > 0);
            if (column != null && column.size() > 0) {
                column.writeRoot(out);
            }
        }
    }

    @Override
    void readDetails(RowsReference reference, ValueReader in) {
        entries = (Long) codec.next(in);
        pages.readDetails(reference.pageRange(), in);
        for (int column = 0; column < timers.length; column++) {
            if ((Boolean) codec.next(in)) {
                timers(column).readRoot(in);
            }
        }
    }

    @Override
    void moveTo(RowStore target) {
        super.moveTo(target);
        pages.moveTo(target);
    }

    @Override
    public void discard() {
        selected = null;
        deferred.drain();
        pages.discard();
        super.discard();
    }
}
