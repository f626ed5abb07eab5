package dev.gyre.raft.core;

import dev.gyre.core.InvariantViolation;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The log entries that are held in memory, which are all those after {@link #base}. They are kept in a ring buffer, so
 * lookup by index and the size of a range take constant time. Terms never decrease along a log, so lookup by term is a
 * binary search.
 *
 * <p>An applied entry may be {@linkplain #packUpTo packed}. Its place in the ring then refers to the block that holds its
 * value, and the entry is created again whenever it is read.
 */
final class Log<E> {
    private static final int INITIAL_CAPACITY = 16;

    private @Nullable Object[] ring = new @Nullable Object[INITIAL_CAPACITY];

    /** For each entry, the value of {@link #endOffset} before it was appended. The size of a range is a difference. */
    private long[] offsets = new long[INITIAL_CAPACITY];

    /** For each packed entry, the position of its value in its block. */
    private int[] positions = new int[INITIAL_CAPACITY];

    private @Nullable PackedValues<E> packed;

    /** The last entry that has been considered for packing. */
    private long packedIndex;

    private long baseIndex;
    private long baseTerm;
    private long lastIndex;

    /** The term of the last entry. Nearly all lookups are for this term, and need not load an entry. */
    private long lastTerm;

    /** An index from which on all terms are {@link #lastTerm}. It is not below {@link #baseIndex}. */
    private long lastTermFromIndex;

    /** The total size of the entries that have been compacted away. */
    private long baseOffset;

    /** The total size of all entries up to the last, including those that have been compacted away. */
    private long endOffset;

    /** The most recent slice, which the write and all followers at the same index share. */
    private List<Entry<E>> slice = List.of();

    private long sliceFirstIndex;
    private long sliceLastIndex;

    /** Creates an empty log that continues after {@code base}. */
    Log(Position base) {
        startAfter(base);
    }

    /** Returns the position before the oldest entry in memory. */
    Position base() {
        return new Position(baseIndex, baseTerm);
    }

    long lastIndex() {
        return lastIndex;
    }

    Position last() {
        return new Position(lastIndex, lastTerm);
    }

    /** Returns the counted size of all entries in memory. */
    long bytes() {
        return endOffset - baseOffset;
    }

    /** Returns the term at an index, which must be between that of {@link #base} and the last, inclusive. */
    long termAt(long index) {
        return index >= lastTermFromIndex && index <= lastIndex ? lastTerm : storedTermAt(index);
    }

    private long storedTermAt(long index) {
        if (index == baseIndex) {
            return baseTerm;
        }
        requireHeld(index);
        return ring[slot(index)] instanceof PackedValues.Block block
                ? block.term()
                : entryAt(index).term();
    }

    /** Returns whether {@link #termAt} accepts the index. */
    boolean knows(long index) {
        return index >= baseIndex && index <= lastIndex;
    }

    boolean has(Position position) {
        return knows(position.index()) && termAt(position.index()) == position.term();
    }

    // The ring holds only entries and blocks.
    @SuppressWarnings("unchecked")
    Entry<E> entryAt(long index) {
        requireHeld(index);
        var held = Objects.requireNonNull(ring[slot(index)]);
        if (!(held instanceof PackedValues.Block block)) {
            return (Entry<E>) held;
        }
        var value = Objects.requireNonNull(packed).read(block, positions[slot(index)]);
        return new Entry.Data<>(index, block.term(), value, (int) bytesOf(index, index) - Entry.OVERHEAD_BYTES);
    }

    /** Enables {@link #packUpTo}. */
    void packWith(ValuePacker<E> packer, Queue<byte[]> spares) {
        packed = new PackedValues<>(packer, spares);
    }

    /** Packs the entries up to {@code index}, which must be committed, if there is a packer. */
    void packUpTo(long index) {
        var values = packed;
        if (values == null) {
            return;
        }
        for (long i = Math.max(packedIndex, baseIndex) + 1; i <= index; i++) {
            if (entryAt(i) instanceof Entry.Data<E> entry) {
                pack(entry, values);
            }
            packedIndex = i;
        }
    }

    private void pack(Entry.Data<E> entry, PackedValues<E> values) {
        var block = values.blockFor(entry);
        if (block == null) {
            ring[slot(entry.index())] = values.compact(entry);
        } else {
            ring[slot(entry.index())] = block;
            positions[slot(entry.index())] = block.nextPosition();
            values.add(block, entry);
        }
    }

    private void requireHeld(long index) {
        if (index <= baseIndex || index > lastIndex) {
            throw new InvariantViolation("entry " + index + " is not in memory: the log holds the entries after "
                    + baseIndex + " up to " + lastIndex);
        }
    }

    void append(Entry<E> entry) {
        if (entry.index() != lastIndex + 1 || entry.term() < lastTerm) {
            throw new InvariantViolation(
                    "entry " + entry.index() + "@" + entry.term() + " cannot follow " + last() + " in a log");
        }
        if (lastIndex - baseIndex == ring.length) {
            grow();
        }
        ring[slot(entry.index())] = entry;
        lastIndex = entry.index();
        if (entry.term() != lastTerm) {
            lastTerm = entry.term();
            lastTermFromIndex = lastIndex;
        }
        offsets[slot(lastIndex)] = endOffset;
        endOffset += entry.countedBytes();
    }

    /** Drops the entries from {@code index} on. */
    void truncateFrom(long index) {
        endOffset -= bytesOf(index, lastIndex);
        drop(index, lastIndex);
        lastIndex = Math.min(lastIndex, index - 1);
        lastTerm = storedTermAt(lastIndex);
        lastTermFromIndex = lastIndex;
        slice = List.of();
        sliceLastIndex = 0;
    }

    /** Drops the entries up to and including {@code index}, whose position becomes the base. */
    void dropUpTo(long index) {
        if (index > baseIndex) {
            baseTerm = termAt(index);
            baseOffset += bytesOf(baseIndex + 1, index);
            drop(baseIndex + 1, index);
            baseIndex = index;
            lastTermFromIndex = Math.max(lastTermFromIndex, index);
            dropPacked(index);
        }
    }

    /** Drops all entries; the log continues after {@code position}. */
    void restartAfter(Position position) {
        truncateFrom(baseIndex + 1);
        startAfter(position);
        packedIndex = lastIndex;
        dropPacked(Long.MAX_VALUE);
    }

    private void dropPacked(long index) {
        if (packed != null) {
            packed.dropUpTo(index);
        }
    }

    private void startAfter(Position position) {
        baseIndex = position.index();
        baseTerm = position.term();
        lastIndex = baseIndex;
        lastTerm = baseTerm;
        lastTermFromIndex = baseIndex;
    }

    /** Returns an unmodifiable list of the entries from {@code first} to {@code last}, inclusive. */
    List<Entry<E>> slice(long first, long last) {
        if (last < first) {
            return List.of();
        }
        if (first != sliceFirstIndex || last != sliceLastIndex) {
            slice = first == last ? List.of(entryAt(first)) : copy(first, last);
            sliceFirstIndex = first;
            sliceLastIndex = last;
        }
        return slice;
    }

    // The array holds only entries, and does not escape.
    @SuppressWarnings("unchecked")
    private List<Entry<E>> copy(long first, long last) {
        requireHeld(first);
        requireHeld(last);
        var array = new Object[(int) (last - first + 1)];
        int from = slot(first);
        int untilWrap = Math.min(array.length, ring.length - from);
        System.arraycopy(ring, from, array, 0, untilWrap);
        System.arraycopy(ring, 0, array, untilWrap, array.length - untilWrap);
        for (long i = first; i <= Math.min(last, packedIndex); i++) {
            array[(int) (i - first)] = entryAt(i);
        }
        return (List<Entry<E>>) (List<?>) List.of(array);
    }

    /**
     * Returns the last index of the largest batch that starts at {@code first} and fits into {@code maxBytes}. A batch
     * has at least one entry.
     */
    long batchEnd(long first, long maxBytes) {
        if (bytesOf(first, lastIndex) <= maxBytes) {
            return lastIndex;
        }
        long end = first;
        while (end < lastIndex && bytesOf(first, end + 1) <= maxBytes) {
            end++;
        }
        return end;
    }

    /** Returns the counted size of the entries from {@code first} to {@code last}, inclusive. */
    long bytesOf(long first, long last) {
        if (last < first) {
            return 0;
        }
        requireHeld(first);
        requireHeld(last);
        return (last == lastIndex ? endOffset : offsets[slot(last + 1)]) - offsets[slot(first)];
    }

    /**
     * Returns the last position at or before {@code index} whose term is at most {@code term}, or the base if there is
     * none. This log cannot match, beyond that position, a log that has {@code term} at {@code index}.
     */
    Position lastAtMost(long index, long term) {
        long low = baseIndex;
        long high = Math.max(low, Math.min(index, lastIndex));
        while (low < high) {
            long middle = (low + high + 1) >>> 1;
            if (termAt(middle) <= term) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return new Position(low, termAt(low));
    }

    private void drop(long first, long last) {
        for (long i = first; i <= last; i++) {
            ring[slot(i)] = null;
        }
    }

    /** Maps an index to its slot. The capacity is a power of two. */
    private int slot(long index) {
        return (int) index & (ring.length - 1);
    }

    private void grow() {
        var wider = new @Nullable Object[ring.length * 2];
        var widerOffsets = new long[wider.length];
        var widerPositions = new int[wider.length];
        for (long i = baseIndex + 1; i <= lastIndex; i++) {
            wider[(int) i & (wider.length - 1)] = ring[slot(i)];
            widerOffsets[(int) i & (wider.length - 1)] = offsets[slot(i)];
            widerPositions[(int) i & (wider.length - 1)] = positions[slot(i)];
        }
        ring = wider;
        offsets = widerOffsets;
        positions = widerPositions;
    }
}
