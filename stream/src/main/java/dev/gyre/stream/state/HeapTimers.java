package dev.gyre.stream.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A timer or queue column of a {@link HeapStore}: a binary heap whose nodes know their positions, so that any of them
 * can be removed. A timer that is added and removed between two snapshots leaves no trace in either.
 */
final class HeapTimers {
    private static final int MIN_CAPACITY = 8;

    private final boolean isQueue;
    private Node[] heap = new Node[0];
    private int size;

    /** Finds a timer by its identity. A queue needs that only while it is restored. */
    private @Nullable Map<Node, Node> index;

    /** The timers of the last snapshot that have been removed since. */
    private final List<Node> removed = new ArrayList<>();

    /** The number of timers that the last snapshot lacks. */
    private int added;

    /** A timer. It is comparable so that the index copes with keys whose hashes collide. */
    private static final class Node implements OrderedStore.Timer, Comparable<Node> {
        private final Object key;
        private final int hash;
        private final long time;
        private final long tag;
        private final @Nullable Object value;
        private int position;
        private boolean isStored;

        Node(Object key, int hash, long time, long tag, @Nullable Object value) {
            this.key = key;
            this.hash = hash;
            this.time = time;
            this.tag = tag;
            this.value = value;
        }

        @Override
        public Object key() {
            return key;
        }

        @Override
        public int hash() {
            return hash;
        }

        @Override
        public long time() {
            return time;
        }

        @Override
        public long tag() {
            return tag;
        }

        @Override
        public @Nullable Object value() {
            return value;
        }

        @Override
        public int compareTo(Node other) {
            return time != other.time ? Long.compare(time, other.time) : compareTied(other);
        }

        private int compareTied(Node other) {
            if (hash != other.hash) {
                return Integer.compare(hash, other.hash);
            }
            return key.equals(other.key) ? Long.compare(tag, other.tag) : SortKeys.compare(key, other.key);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Node node && time == node.time && tag == node.tag && key.equals(node.key);
        }

        @Override
        public int hashCode() {
            return hash + Long.hashCode((time + tag) * 0x9e3779b97f4a7c15L);
        }
    }

    HeapTimers(boolean isQueue) {
        this.isQueue = isQueue;
    }

    int size() {
        return size;
    }

    /** Returns the number of updates that {@link #copyChangesTo} would make. */
    int changes() {
        return added + removed.size();
    }

    OrderedStore.@Nullable Timer first() {
        return size == 0 ? null : heap[0];
    }

    void add(Object key, int hash, long time, long tag, @Nullable Object value) {
        var node = new Node(key, hash, time, tag, value);
        if ((!isQueue || index != null) && index().putIfAbsent(node, node) != null) {
            return;
        }
        if (size == heap.length) {
            heap = Arrays.copyOf(heap, Math.max(MIN_CAPACITY, size * 2));
        }
        added++;
        siftUp(node, size++);
    }

    void remove(Object key, int hash, long time, long tag) {
        var node = index().remove(new Node(key, hash, time, tag, null));
        if (node != null) {
            unlink(node);
        }
    }

    void poll() {
        if (isQueue) {
            index = null;
        } else {
            index().remove(heap[0]);
        }
        unlink(heap[0]);
    }

    private Map<Node, Node> index() {
        if (index == null) {
            index = new HashMap<>();
            for (int i = 0; i < size; i++) {
                index.put(heap[i], heap[i]);
            }
        }
        return index;
    }

    @SuppressWarnings("NullAway") // the slots beyond the size are never read
    private void unlink(Node node) {
        if (node.isStored) {
            removed.add(new Node(node.key, node.hash, node.time, node.tag, null));
        } else {
            added--;
        }
        var last = heap[--size];
        heap[size] = null;
        if (node.position < size) {
            siftUp(last, sinkHole(node.position));
        }
    }

    /**
     * Moves a hole down to a leaf, and returns its position. The last node nearly always belongs there, so this takes half
     * the comparisons of sifting that node down.
     */
    private int sinkHole(int from) {
        int hole = from;
        for (int child = 2 * hole + 1; child < size; child = 2 * hole + 1) {
            if (child + 1 < size && heap[child + 1].compareTo(heap[child]) < 0) {
                child++;
            }
            place(heap[child], hole);
            hole = child;
        }
        return hole;
    }

    private void siftUp(Node node, int from) {
        int hole = from;
        while (hole > 0 && node.compareTo(heap[(hole - 1) / 2]) < 0) {
            place(heap[(hole - 1) / 2], hole);
            hole = (hole - 1) / 2;
        }
        place(node, hole);
    }

    private void place(Node node, int position) {
        heap[position] = node;
        node.position = position;
    }

    void copyTo(int column, StoreUpdates target) {
        for (int i = 0; i < size; i++) {
            copy(heap[i], column, target);
        }
    }

    void copyChangesTo(int column, StoreUpdates target) {
        for (var node : removed) {
            target.select(node.key, node.hash);
            target.removeTimer(column, node.time, node.tag);
        }
        for (int i = 0; i < size && added > 0; i++) {
            if (!heap[i].isStored) {
                copy(heap[i], column, target);
            }
        }
    }

    private static void copy(Node node, int column, StoreUpdates target) {
        target.select(node.key, node.hash);
        target.addTimer(column, node.time, node.tag, node.value);
    }

    void resetChanges() {
        for (int i = 0; i < size && added > 0; i++) {
            heap[i].isStored = true;
        }
        added = 0;
        removed.clear();
    }
}
