package dev.gyre.stream.state;

import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.exchange.KeyHash;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A table that stores keys and numeric values in an array of {@code long}s, for windows with many keys. Keys can
 * be added but not removed.
 *
 * <p>In an {@link ObjectTable}, an entry with a string key is three objects that lie wherever they were allocated. A lookup then
 * misses the cache up to six times, a snapshot does so again for each entry, and the garbage collector copies all of them
 * while the window is open. Here a lookup reads one element of the index and one row, iteration is sequential, and the
 * collector sees two arrays without references.
 *
 * <p>A <em>row</em> consists of a header, the {@linkplain CellCodec cells} of the value, and the characters of the key at
 * eight per element. Rows follow each other in the order of insertion, and the offset of a row is its slot. A key that
 * is neither a {@code Long} nor a short Latin-1 string, and a value of another class than the codec's, are kept in a list of objects to which
 * the row refers. The table therefore accepts any entry. Packed keys and values are handed out as copies.
 */
final class PackedTable implements SlotTable {
    /** The number of keys from which packing pays off. Smaller states stay in the cache, and need no copies. */
    static final int MIN_KEYS = 64;

    /** The longest key that is packed. It bounds the cost of the copies. */
    private static final int MAX_KEY_LENGTH = 64;

    // The upper half of a header is the key's hash. The lower half has these flags, and the length of the key.

    /** The first cell of the value is its index in {@link #objects}. */
    private static final long OBJECT_VALUE = 1 << 30;

    /** The element after the value is the index of the key in {@link #objects}. */
    private static final long OBJECT_KEY = 1 << 29;

    /** The element after the value is the key. */
    private static final long LONG_KEY = 1 << 28;

    private static final int LENGTH = 0xffff;

    /** The first row does not start at 0, so that no occupied element of the index is 0. */
    private static final int FIRST_ROW = 1;

    private final CellCodec codec;
    /** The offset of the key within a row. */
    private final int keyOffset;

    private final long[] cells;
    private final List<Object> objects = new ArrayList<>();

    /** A hash table with linear probing. An element has the hash for the lookup in its upper half, and then the row. */
    private long[] index;

    private long[] rows;
    private int end = FIRST_ROW;
    private int size;

    // One packed key of each class, for the check of types.
    private @Nullable String sampleString;
    private @Nullable Long sampleLong;

    /** The number of probes for a new key at which a {@link CollisionWarning} is logged. */
    private int warnAtProbes = CollisionWarning.FIRST_THRESHOLD;

    /** Creates an empty table with room for {@code keys} keys in rows of {@code elements} elements altogether. */
    PackedTable(CellCodec codec, int keys, int elements) {
        this.codec = codec;
        this.keyOffset = 1 + codec.width();
        this.cells = new long[codec.width()];
        this.index = new long[Integer.highestOneBit(Math.max(2, keys) - 1) * 4];
        this.rows = new long[FIRST_ROW + elements];
    }

    /** Returns a table with the entries of {@code table}, which must not be empty. */
    static PackedTable copyOf(SlotTable table) {
        var values = new ArrayList<Object>();
        table.forEachEntry((key, hash, value) -> values.add(value));
        var codec = CellCodec.of(values.getFirst().getClass());
        var copy =
                new PackedTable(values.stream().allMatch(codec::preserves) ? codec : CellCodec.NONE, values.size(), 0);
        table.forEachEntry(copy::put);
        return copy;
    }

    /** Returns an empty table with room for slightly more than this one holds. */
    PackedTable successor() {
        return new PackedTable(codec, size, end + end / 8);
    }

    /** Returns whether {@code key} is stored without an object. */
    static boolean isPackable(Object key) {
        if (!(key instanceof String text) || text.length() > MAX_KEY_LENGTH) {
            return key instanceof Long;
        }
        int bits = 0;
        for (int i = 0; i < text.length(); i++) {
            bits |= text.charAt(i);
        }
        return bits <= 0xff;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public int find(Object key, int hash) {
        int lookupHash = KeyHash.inGroup(key, hash);
        int mask = index.length - 1;
        for (int at = lookupHash & mask; ; at = (at + 1) & mask) {
            long element = index[at];
            if (element == 0) {
                return -1 - at;
            }
            if (upper(element) == lookupHash && hasKey((int) element, key)) {
                return (int) element;
            }
        }
    }

    /** Reads without branching on the data. For a free element of the index, it reads the unused start of the rows. */
    @Override
    public long prefetch(int hash) {
        int row = (int) index[hash & (index.length - 1)];
        return rows[row] + rows[Math.min(row + keyOffset + 1, end - 1)] + rows[end - 1] + cells[0];
    }

    private static int upper(long element) {
        return (int) (element >>> Integer.SIZE);
    }

    private boolean hasKey(int row, Object key) {
        long header = rows[row];
        int from = row + keyOffset;
        if ((header & OBJECT_KEY) != 0) {
            return object(from).equals(key);
        }
        if ((header & LONG_KEY) != 0) {
            return key instanceof Long number && number == rows[from];
        }
        int length = (int) header & LENGTH;
        if (!(key instanceof String text) || text.length() != length) {
            return false;
        }
        int difference = 0;
        for (int i = 0; i < length; i++) {
            difference |= text.charAt(i) ^ character(from, i);
        }
        return difference == 0;
    }

    /** Returns a character of the key that starts at {@code from}. A shift counts modulo 64. */
    private int character(int from, int i) {
        return (int) (rows[from + (i >>> 3)] >>> (i << 3)) & 0xff;
    }

    private Object object(int element) {
        return objects.get((int) rows[element]);
    }

    @SuppressWarnings("deprecation") // this constructor is right for Latin-1, and small enough to be inlined
    private Object key(int row, byte[] buffer) {
        long header = rows[row];
        int from = row + keyOffset;
        if ((header & OBJECT_KEY) != 0) {
            return object(from);
        }
        if ((header & LONG_KEY) != 0) {
            return rows[from];
        }
        int length = (int) header & LENGTH;
        for (int i = 0; i < length; i++) {
            buffer[i] = (byte) character(from, i);
        }
        return new String(buffer, 0, 0, length);
    }

    @Override
    public Object value(int slot) {
        if ((rows[slot] & OBJECT_VALUE) != 0) {
            return object(slot + 1);
        }
        for (int i = 0; i < cells.length; i++) {
            cells[i] = rows[slot + 1 + i];
        }
        return codec.unpacker().apply(cells);
    }

    @Override
    public void set(int slot, Object value) {
        if ((rows[slot] & OBJECT_VALUE) != 0) {
            objects.set((int) rows[slot + 1], requireState(value));
        } else if (requireState(value).getClass() == codec.type()) {
            codec.packer().accept(value, cells);
            for (int i = 0; i < cells.length; i++) {
                rows[slot + 1 + i] = cells[i];
            }
        } else {
            rows[slot] |= OBJECT_VALUE;
            rows[slot + 1] = objects.size();
            objects.add(value);
        }
    }

    private static Object requireState(Object value) {
        return Objects.requireNonNull(value, "the state must not be null");
    }

    /** Does nothing: packed values are immutable, and the others are handed out themselves. */
    @Override
    public void modified(int slot, Object value) {}

    @Override
    public int add(int missing, Object key, int hash, Object value) {
        requireState(value);
        int row = appendRow(key, hash);
        set(row, value);
        int at = -1 - missing;
        int lookupHash = KeyHash.inGroup(key, hash);
        index[at] = (long) lookupHash << Integer.SIZE | row;
        size++;
        int probes = (at - lookupHash) & (index.length - 1);
        if (probes >= warnAtProbes) {
            warnAtProbes = CollisionWarning.warn(probes, size, key);
        }
        if (size > index.length / 2) {
            growIndex();
        }
        return row;
    }

    private int appendRow(Object key, int hash) {
        long form = !isPackable(key) ? OBJECT_KEY : key instanceof String text ? text.length() : LONG_KEY;
        long header = (long) hash << Integer.SIZE | form;
        int row = end;
        end = Math.addExact(row, rowLength(header));
        if (end > rows.length) {
            rows = Arrays.copyOf(rows, Math.max(end, end + end / 2));
        }
        rows[row] = header;
        int from = row + keyOffset;
        if (form == OBJECT_KEY) {
            rows[from] = objects.size();
            objects.add(key);
        } else if (key instanceof String text) {
            if (sampleString == null) {
                sampleString = text;
            }
            for (int i = 0; i < text.length(); i++) {
                rows[from + (i >>> 3)] |= (long) text.charAt(i) << (i << 3);
            }
        } else {
            if (sampleLong == null) {
                sampleLong = (Long) key;
            }
            rows[from] = (Long) key;
        }
        return row;
    }

    private int rowLength(long header) {
        return keyOffset + ((header & (OBJECT_KEY | LONG_KEY)) != 0 ? 1 : (((int) header & LENGTH) + 7) >>> 3);
    }

    private void growIndex() {
        var old = index;
        index = new long[2 * old.length];
        int mask = index.length - 1;
        for (long element : old) {
            if (element != 0) {
                int at = upper(element) & mask;
                while (index[at] != 0) {
                    at = (at + 1) & mask;
                }
                index[at] = element;
            }
        }
    }

    @Override
    public void remove(int slot) {
        throw new UnsupportedOperationException("a packed table is discarded as a whole; its keys cannot be removed");
    }

    @Override
    public void forEachEntry(Visitor visitor) {
        var buffer = new byte[MAX_KEY_LENGTH];
        for (int row = FIRST_ROW; row < end; row += rowLength(rows[row])) {
            visitor.visit(key(row, buffer), upper(rows[row]), value(row));
        }
    }

    /** Reports all objects, and one of the packed keys and values, which are all of the same class. */
    @Override
    public void observeTypes(ObservedTypes keyTypes, ObservedTypes stateTypes) {
        observeKeyTypes(keyTypes);
        boolean hasSample = false;
        for (int row = FIRST_ROW; row < end && !(hasSample && objects.isEmpty()); row += rowLength(rows[row])) {
            boolean isObject = (rows[row] & OBJECT_VALUE) != 0;
            if (isObject || !hasSample) {
                stateTypes.observe(value(row));
            }
            hasSample |= !isObject;
        }
    }

    @Override
    public void observeKeyTypes(ObservedTypes keyTypes) {
        if (sampleString != null) {
            keyTypes.observe(sampleString);
        }
        if (sampleLong != null) {
            keyTypes.observe(sampleLong);
        }
        for (int row = FIRST_ROW; row < end && !objects.isEmpty(); row += rowLength(rows[row])) {
            if ((rows[row] & OBJECT_KEY) != 0) {
                keyTypes.observe(object(row + keyOffset));
            }
        }
    }

    @Override
    public void write(ValueWriter out) {
        out.writeLong(size);
        var buffer = new byte[MAX_KEY_LENGTH];
        for (int row = FIRST_ROW; row < end; row += rowLength(rows[row])) {
            out.write(key(row, buffer));
            out.write(value(row));
        }
    }
}
