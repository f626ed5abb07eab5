package dev.gyre.stream.window;

import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.state.GroupStates;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A list of records sorted by timestamp, and by arrival among equal timestamps. A record may be null.
 *
 * <p>The records are kept in blocks of limited size, so that an insertion anywhere moves only a few of them. A
 * <em>position</em> is a {@code long} that combines the index of a block with an index in that block. It is valid until
 * the list is changed.
 */
final class TimeSortedRecords {
    /** The capacity of a new block, which is small because most keys have few records. */
    private static final int INITIAL_CAPACITY = 4;

    /** The most records that an insertion moves; a few kilobytes. */
    private static final int MAX_CAPACITY = 256;

    /** The blocks in order. None is empty. */
    private final List<Block> blocks = new ArrayList<>(0);

    private int size;

    /** Consecutive records, at the indexes from {@code first} to {@code end}, exclusive. */
    private static final class Block {
        long[] times = new long[INITIAL_CAPACITY];
        Object[] values = new Object[INITIAL_CAPACITY];
        int first;
        int end;

        /** Returns the index of the first record at or after {@code time}, or {@code end} if there is none. */
        int from(long time) {
            int low = first;
            int high = end;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (times[middle] < time) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }

        void add(long time, Object value) {
            if (end == times.length) {
                takeFrom(this, first);
            }
            int index = end == first || times[end - 1] <= time ? end : from(time + 1); // a later timestamp exists
            System.arraycopy(times, index, times, index + 1, end - index);
            System.arraycopy(values, index, values, index + 1, end - index);
            times[index] = time;
            values[index] = value;
            end++;
        }

        /** Replaces the records by those of {@code source} from {@code index} on, with room for as many again. */
        void takeFrom(Block source, int index) {
            int count = source.end - index;
            int capacity = Math.max(INITIAL_CAPACITY, 2 * count);
            times = Arrays.copyOfRange(source.times, index, index + capacity);
            values = Arrays.copyOfRange(source.values, index, index + capacity);
            first = 0;
            end = count;
        }

        /** Moves the later half of the records to a new block, and returns it. */
        Block split() {
            int middle = (first + end) >>> 1;
            var later = new Block();
            later.takeFrom(this, middle);
            Arrays.fill(values, middle, end, null);
            end = middle;
            return later;
        }
    }

    int size() {
        return size;
    }

    /** Returns the position of the first record at or after {@code time}, if there {@linkplain #has is one}. */
    long from(long time) {
        int block = blockFrom(time);
        return position(block, block < blocks.size() ? blocks.get(block).from(time) : 0);
    }

    /** Returns the index of the first block with a record at or after {@code time}, or the number of blocks. */
    private int blockFrom(long time) {
        int low = 0;
        int high = blocks.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            var block = blocks.get(middle);
            if (block.times[block.end - 1] < time) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private static long position(int block, int index) {
        return (long) block << Integer.SIZE | index;
    }

    private static int blockOf(long position) {
        return (int) (position >>> Integer.SIZE);
    }

    /** Returns whether there is a record at {@code position}, rather than the end of the list. */
    boolean has(long position) {
        return blockOf(position) < blocks.size();
    }

    /** Returns the position that follows that of a record. Only the first block can begin above index 0. */
    long after(long position) {
        int block = blockOf(position);
        return (int) position + 1 < blocks.get(block).end ? position + 1 : position(block + 1, 0);
    }

    long time(long position) {
        return blocks.get(blockOf(position)).times[(int) position];
    }

    Object value(long position) {
        return blocks.get(blockOf(position)).values[(int) position];
    }

    void add(long time, Object value) {
        if (blocks.isEmpty()) {
            blocks.add(new Block());
        }
        int last = blocks.size() - 1;
        int index = last == 0 || time == Long.MAX_VALUE ? last : Math.min(blockFrom(time + 1), last);
        var block = blocks.get(index);
        block.add(time, value);
        if (block.end - block.first == MAX_CAPACITY) {
            blocks.add(index + 1, block.split());
        }
        size++;
    }

    /** Returns the timestamp of the first record, which must exist. */
    long firstTime() {
        var block = blocks.getFirst();
        return block.times[block.first];
    }

    /** Removes the first record, which must exist. */
    @SuppressWarnings("NullAway") // null marks a free index
    void removeFirst() {
        var block = blocks.getFirst();
        block.values[block.first++] = null;
        if (block.first == block.end) {
            blocks.removeFirst();
        }
        size--;
    }

    /** Returns a new list of all records. */
    List<Object> values() {
        var values = new ArrayList<>(size);
        for (long at = from(Long.MIN_VALUE); has(at); at = after(at)) {
            values.add(value(at));
        }
        return values;
    }

    void write(ValueWriter out) {
        out.write((long) size);
        for (long at = from(Long.MIN_VALUE); has(at); at = after(at)) {
            out.write(time(at));
            out.write(value(at));
        }
    }

    @SuppressWarnings("NullAway") // operators pass null records on, whatever their signatures say
    void read(ValueReader in) {
        long count = GroupStates.readLong(in);
        for (long i = 0; i < count; i++) {
            add(GroupStates.readLong(in), in.read());
        }
    }
}
