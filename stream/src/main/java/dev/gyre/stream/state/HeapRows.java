package dev.gyre.stream.state;

import dev.gyre.stream.exchange.KeyHash;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a {@link HeapStore}: a key and a fixed number of cells each, and a mark for each cell that has changed.
 *
 * <p>There is no object for a row. All rows are in one array, in the order of their creation, and a hash table of
 * primitives holds their numbers. A lookup thus takes few dependent reads, and growing that table touches no key. Rows
 * that were created together share cache lines, and cards of the garbage collector. A snapshot reads the array in order.
 */
final class HeapRows {
    /** The result of a lookup that has found no row. */
    static final int ABSENT = -1;

    private static final int MIN_CAPACITY = 4;

    /** The array is compacted when fewer than one in this many rows are in use. */
    private static final int MAX_ROWS_PER_KEY = 8;

    private static final long[] NO_SLOTS = new long[1];

    /** The number of elements of a row: its key and its cells. */
    private final int stride;

    /** The hash table, with linear probing. A slot is 0, or has a key's hash within its group above its row plus 1. */
    private long[] slots = NO_SLOTS;

    private @Nullable Object[] elements = {};

    /** By row, the hash of its key or, in a free row, the next free row. */
    private int[] hashes = {};

    /** A bit for each element. That of a key says that the row is new. */
    private long[] marks = {};

    private int size;

    /** The number of rows that have ever been used. */
    private int end;

    private int firstFree = ABSENT;
    private int warnAtProbes = CollisionWarning.FIRST_THRESHOLD;

    /** Creates an empty set of rows with {@code width} cells each. */
    HeapRows(int width) {
        this.stride = width + 1;
    }

    int size() {
        return size;
    }

    /** Returns the row of a key, or {@link #ABSENT}. */
    @SuppressWarnings("ReferenceEquality") // identity is a fast path for equals
    int find(Object key, int hash) {
        int inGroup = KeyHash.inGroup(key, hash);
        int mask = slots.length - 1;
        for (int at = inGroup & mask; slots[at] != 0; at = (at + 1) & mask) {
            if (hashOf(slots[at]) == inGroup) {
                int row = rowOf(slots[at]);
                var occupant = elements[row * stride];
                if (occupant == key || key.equals(occupant)) {
                    return row;
                }
            }
        }
        return ABSENT;
    }

    /** Implements {@link OrderedStore#prefetch}: it reads the slot, then the row, and then the objects in it. */
    long prefetch(int hash, int depth) {
        long slot = slots[hash & (slots.length - 1)];
        if (depth == 0) {
            return slot;
        }
        slot = hashOf(slot) == hash ? slot : slots[(hash + 1) & (slots.length - 1)];
        if (slot == 0 || hashOf(slot) != hash) {
            return 0;
        }
        int first = rowOf(slot) * stride;
        if (depth == 1) {
            return (elements[first] == null ? 0 : 1) + marks[first >>> 6];
        }
        long sum = 0;
        for (int at = first; at < first + stride; at++) {
            sum += elements[at] instanceof String text ? text.length() : 0;
        }
        return sum;
    }

    private static int hashOf(long slot) {
        return (int) (slot >>> Integer.SIZE);
    }

    private static int rowOf(long slot) {
        return (int) slot - 1;
    }

    /** Adds an empty row for a key that has none, marks it as new, and returns it. */
    int add(Object key, int hash) {
        if (firstFree == ABSENT && end == hashes.length) {
            resize(Math.max(MIN_CAPACITY, end + end / 2));
        }
        int row = firstFree == ABSENT ? end++ : firstFree;
        firstFree = firstFree == ABSENT ? ABSENT : hashes[row];
        elements[row * stride] = key;
        hashes[row] = hash;
        mark(row * stride);
        if (2 * ++size > slots.length) {
            rehash(2 * Math.max(MIN_CAPACITY, slots.length));
        }
        int probes = link((long) KeyHash.inGroup(key, hash) << Integer.SIZE | (row + 1));
        if (probes >= warnAtProbes) {
            warnAtProbes = CollisionWarning.warn(probes, size, key);
        }
        return row;
    }

    private void resize(int capacity) {
        int length = Math.multiplyExact(capacity, stride);
        elements = Arrays.copyOf(elements, length);
        hashes = Arrays.copyOf(hashes, capacity);
        marks = Arrays.copyOf(marks, Math.ceilDiv(length, Long.SIZE));
    }

    private void rehash(int capacity) {
        var old = slots;
        slots = new long[capacity];
        for (long slot : old) {
            if (slot != 0) {
                link(slot);
            }
        }
    }

    /** Puts a value into the first free slot for its hash, and returns how many were occupied. */
    private int link(long slot) {
        int mask = slots.length - 1;
        int probes = 0;
        while (slots[(hashOf(slot) + probes) & mask] != 0) {
            probes++;
        }
        slots[(hashOf(slot) + probes) & mask] = slot;
        return probes;
    }

    /** Removes a row whose cells are null. The other rows may get new numbers. */
    void remove(int row) {
        unlink(KeyHash.inGroup(key(row), hashes[row]), row);
        elements[row * stride] = null;
        for (int at = row * stride; at < (row + 1) * stride; at++) {
            marks[at >>> 6] &= ~(1L << at);
        }
        hashes[row] = firstFree;
        firstFree = row;
        if (--size < end / MAX_ROWS_PER_KEY && end > Long.SIZE) {
            compact();
        }
    }

    /** Frees a row's slot, and shifts later ones of the probe sequence back so that no lookup stops at the gap. */
    private void unlink(int inGroup, int row) {
        int mask = slots.length - 1;
        int free = inGroup & mask;
        while (rowOf(slots[free]) != row) {
            free = (free + 1) & mask;
        }
        for (int at = (free + 1) & mask; slots[at] != 0; at = (at + 1) & mask) {
            if (((at - hashOf(slots[at])) & mask) >= ((at - free) & mask)) {
                slots[free] = slots[at];
                free = at;
            }
        }
        slots[free] = 0;
    }

    private void compact() {
        var dense = new HeapRows(stride - 1);
        for (int row = next(0); row != ABSENT; row = next(row + 1)) {
            int target = dense.add(key(row), hashes[row]) * stride;
            dense.marks[target >>> 6] &= ~(1L << target);
            for (int offset = 0; offset < stride; offset++) {
                dense.elements[target + offset] = elements[row * stride + offset];
                if (isMarked(row * stride + offset)) {
                    dense.mark(target + offset);
                }
            }
        }
        slots = dense.slots;
        elements = dense.elements;
        hashes = dense.hashes;
        marks = dense.marks;
        end = size;
        firstFree = ABSENT;
    }

    /** Returns the first row in use from {@code from} on, or {@link #ABSENT}. */
    int next(int from) {
        for (int row = from; row < end; row++) {
            if (elements[row * stride] != null) {
                return row;
            }
        }
        return ABSENT;
    }

    /** Returns the first row from {@code from} on that is new or has a changed cell, or {@link #ABSENT}. */
    int nextChanged(int from) {
        int first = from * stride;
        for (int word = first >>> 6; word < marks.length; word++) {
            long bits = word == first >>> 6 ? marks[word] & (-1L << first) : marks[word];
            if (bits != 0) {
                return (word * Long.SIZE + Long.numberOfTrailingZeros(bits)) / stride;
            }
        }
        return ABSENT;
    }

    Object key(int row) {
        return Objects.requireNonNull(elements[row * stride]);
    }

    int hash(int row) {
        return hashes[row];
    }

    @Nullable Object get(int row, int column) {
        return elements[row * stride + 1 + column];
    }

    @SuppressWarnings("ReferenceEquality") // spares the collector's barrier for a value that was changed in place
    void set(int row, int column, @Nullable Object value) {
        int at = row * stride + 1 + column;
        if (elements[at] != value) {
            elements[at] = value;
        }
    }

    boolean isEmpty(int row) {
        for (int column = 0; column < stride - 1; column++) {
            if (get(row, column) != null) {
                return false;
            }
        }
        return true;
    }

    /** Marks a cell as changed, and returns whether it had not been. */
    boolean markChanged(int row, int column) {
        int at = row * stride + 1 + column;
        boolean wasMarked = isMarked(at);
        mark(at);
        return !wasMarked;
    }

    /** Returns the changed cells of a row, as bits. */
    long changedColumns(int row) {
        long columns = 0;
        for (int column = 0; column < stride - 1; column++) {
            columns |= isMarked(row * stride + 1 + column) ? 1L << column : 0;
        }
        return columns;
    }

    /** Returns whether a row has been added since {@link #clearMarks}. */
    boolean isNew(int row) {
        return isMarked(row * stride);
    }

    void clearMarks() {
        Arrays.fill(marks, 0);
    }

    private boolean isMarked(int at) {
        return (marks[at >>> 6] & (1L << at)) != 0;
    }

    private void mark(int at) {
        marks[at >>> 6] |= 1L << at;
    }
}
