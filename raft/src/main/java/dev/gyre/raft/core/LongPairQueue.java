package dev.gyre.raft.core;

/**
 * A queue of pairs of numbers, in one array. Adding a pair allocates nothing once the array is large enough, and a
 * queue that is often empty keeps using the same few bytes of it. The owner bounds the size.
 */
final class LongPairQueue {
    private static final int INITIAL_PAIRS = 2;

    /** A ring buffer whose length is a power of two. */
    private long[] ring = new long[2 * INITIAL_PAIRS];

    private int head;
    private int size;

    int size() {
        return size;
    }

    boolean isEmpty() {
        return size == 0;
    }

    /** Returns the first number of the pair at {@code position}, where 0 is the oldest pair. */
    long key(int position) {
        return ring[slot(position)];
    }

    /** Returns the second number of the pair at {@code position}, where 0 is the oldest pair. */
    long value(int position) {
        return ring[slot(position) + 1];
    }

    void setValue(int position, long value) {
        ring[slot(position) + 1] = value;
    }

    void add(long key, long value) {
        if (2 * size == ring.length) {
            grow();
        }
        int slot = slot(size++);
        ring[slot] = key;
        ring[slot + 1] = value;
    }

    /** Removes the oldest pair, which must exist, and returns its value. */
    long removeFirst() {
        long value = value(0);
        size--;
        head = size == 0 ? 0 : slot(1);
        return value;
    }

    void clear() {
        head = 0;
        size = 0;
    }

    private int slot(int position) {
        return (head + 2 * position) & (ring.length - 1);
    }

    private void grow() {
        var wider = new long[2 * ring.length];
        System.arraycopy(ring, head, wider, 0, ring.length - head);
        System.arraycopy(ring, 0, wider, ring.length - head, head);
        ring = wider;
        head = 0;
    }
}
