package dev.gyre.stream.state;

import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.exchange.KeyHash;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A table of {@code long} values by string keys, as in a word count, with open addressing and linear probing.
 *
 * <p>Values are not boxed, because a box lies wherever it was allocated and reading it costs a cache miss per record.
 * For the same reason, each slot stores a fingerprint of its key beside the value. A key of up to seven Latin-1
 * characters fits into the fingerprint entirely, so that a lookup touches one cache line and no stored string.
 *
 * <p>The table holds only a limited number of short keys. Beyond that, {@link #put} returns an {@link ObjectTable},
 * which supports incremental snapshots.
 */
public final class StringLongTable implements StateTable {
    /** The result of {@link #find} for an absent key. */
    public static final int NONE = -1;

    /**
     * The longest key. With its value, it stays below the entry size at which an {@link ObjectTable} tracks changes.
     */
    static final int MAX_KEY_LENGTH = 48;

    /** The initial capacity is small because most key groups have few keys. */
    private static final int INITIAL_CAPACITY = 8;

    /** The capacity below which the table is kept a quarter full instead of half full; see {@link LongLongTable}. */
    private static final int SPARSE_BELOW = 128;

    /** The number of characters that fit into a fingerprint, after the bit that marks their start. */
    private static final int INLINE_LENGTH = 7;

    /** The fingerprint of a free slot. */
    private static final long FREE = 0;

    private @Nullable String[] keys = new String[INITIAL_CAPACITY];

    /** Two cells for each slot: the fingerprint of the key, and the value. */
    private long[] cells = new long[2 * INITIAL_CAPACITY];

    private int size;

    /** The number of probes for a new key at which a {@link CollisionWarning} is logged. */
    private int warnAtProbes = CollisionWarning.FIRST_THRESHOLD;

    @Override
    public int size() {
        return size;
    }

    /**
     * Returns the index of the cell with the value of {@code key}, or {@link #NONE}. The index is valid until the next
     * key is added.
     */
    public int find(String key, int hash) {
        long fingerprint = fingerprint(key, hash);
        int mask = cells.length / 2 - 1;
        for (int slot = hash & mask; cells[2 * slot] != FREE; slot = (slot + 1) & mask) {
            if (cells[2 * slot] == fingerprint && (fingerprint > 0 || key.equals(keys[slot]))) {
                return 2 * slot + 1;
            }
        }
        return NONE;
    }

    /** Returns the key itself as a positive number if it fits, and otherwise its hash as a negative number. */
    private static long fingerprint(String key, int hash) {
        if (key.length() <= INLINE_LENGTH) {
            long packed = 1;
            int bits = 0;
            for (int i = 0; i < key.length(); i++) {
                char c = key.charAt(i);
                bits |= c;
                packed = packed << Byte.SIZE | c;
            }
            if (bits <= 0xff) {
                return packed;
            }
        }
        return Long.MIN_VALUE | Integer.toUnsignedLong(hash);
    }

    public long get(int cell) {
        return cells[cell];
    }

    public void set(int cell, long number) {
        cells[cell] = number;
    }

    @Override
    public @Nullable Object get(Object key, int hash) {
        int cell = key instanceof String text ? find(text, hash) : NONE;
        return cell == NONE ? null : cells[cell];
    }

    @Override
    public StateTable put(Object key, int hash, Object value) {
        if (key instanceof String text && value instanceof Long number) {
            int cell = find(text, hash);
            if (cell != NONE) {
                set(cell, number);
                return this;
            }
            if (text.length() <= MAX_KEY_LENGTH && size + 1 < ObjectTable.LARGE_TABLE_KEYS) {
                add(text, hash, number);
                return this;
            }
        }
        return toObjectTable().put(key, hash, value);
    }

    private void add(String key, int hash, long number) {
        if ((size + 1) * (keys.length < SPARSE_BELOW ? 4 : 2) > keys.length) {
            grow();
        }
        int probes = insert(key, hash, number);
        size++;
        if (probes >= warnAtProbes) {
            warnAtProbes = CollisionWarning.warn(probes, size, key);
        }
    }

    /** Stores an absent key, and returns the number of occupied slots that were probed. */
    private int insert(String key, int hash, long number) {
        int mask = keys.length - 1;
        int slot = hash & mask;
        while (keys[slot] != null) {
            slot = (slot + 1) & mask;
        }
        keys[slot] = key;
        cells[2 * slot] = fingerprint(key, hash);
        cells[2 * slot + 1] = number;
        return (slot - hash) & mask;
    }

    private void grow() {
        var oldKeys = keys;
        var oldCells = cells;
        keys = new String[2 * oldKeys.length];
        cells = new long[2 * oldCells.length];
        for (int slot = 0; slot < oldKeys.length; slot++) {
            var key = oldKeys[slot];
            if (key != null) {
                insert(key, KeyHash.of(key), oldCells[2 * slot + 1]);
            }
        }
    }

    private ObjectTable toObjectTable() {
        var objects = new ObjectTable();
        objects.reserve(size);
        forEachEntry(objects::put);
        return objects;
    }

    @Override
    public void forEachEntry(Visitor visitor) {
        for (int slot = 0; slot < keys.length; slot++) {
            var key = keys[slot];
            if (key != null) {
                visitor.visit(key, KeyHash.of(key), cells[2 * slot + 1]);
            }
        }
    }

    @Override
    public Optional<StringLongTable> freeze() {
        var copy = new StringLongTable();
        copy.keys = keys.clone();
        copy.cells = cells.clone();
        copy.size = size;
        return Optional.of(copy);
    }

    @Override
    public void observeTypes(ObservedTypes keyTypes, ObservedTypes stateTypes) {
        for (var key : keys) {
            if (key != null) {
                keyTypes.observe(key);
                stateTypes.observe(0L);
                return;
            }
        }
    }

    @Override
    public void write(ValueWriter out) {
        out.writeLong(size);
        for (int slot = 0; slot < keys.length; slot++) {
            if (keys[slot] != null) {
                out.write(keys[slot]);
                out.writeLong(cells[2 * slot + 1]);
            }
        }
    }
}
