package dev.gyre.core.collect;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link Tree}. A leaf holds keys and values. A branch holds children, each with a lower bound of its keys;
 * searches ignore the bound of the first.
 */
final class Node {
    /** Four levels hold millions of entries, and copying a node after a freeze stays below a microsecond. */
    static final int CAPACITY = 64;

    /** Stands for the one tree that may change this node. */
    final Object owner;

    final boolean isLeaf;

    /** The hashes of the keys, or null in a sorted tree. */
    int @Nullable [] hashes;

    int count;

    /** Each key is followed by its value, so that both share a cache line. */
    private @Nullable Object[] slots;

    Node(Object owner, boolean isLeaf, boolean isHashed, int capacity) {
        this.owner = owner;
        this.isLeaf = isLeaf;
        hashes = isHashed ? new int[capacity] : null;
        slots = new Object[2 * capacity];
    }

    Object key(int index) {
        return Objects.requireNonNull(slots[2 * index]);
    }

    int hash(int index) {
        return hashes == null ? 0 : hashes[index];
    }

    @Nullable Object value(int index) {
        return slots[2 * index + 1];
    }

    Node child(int index) {
        return (Node) Objects.requireNonNull(value(index));
    }

    /**
     * Reads the first bytes of all keys and values, so that their cache misses overlap before an iteration visits them in turn.
     *
     * @return a meaningless number, which the caller must store so that the compiler does not remove the reads
     */
    int prefetch() {
        int sum = 0;
        for (int at = 0; at < 2 * count; at++) {
            sum += slots[at] instanceof String text ? text.length() : 0;
        }
        return sum;
    }

    void setValue(int index, @Nullable Object value) {
        slots[2 * index + 1] = value;
    }

    void setKey(int index, Object key, int hash) {
        slots[2 * index] = key;
        if (hashes != null) {
            hashes[index] = hash;
        }
    }

    /** Returns this node if it belongs to the given owner, and otherwise a copy that does. */
    @SuppressWarnings("ReferenceEquality") // an owner has only its identity
    Node ownedBy(Object newOwner) {
        if (owner == newOwner) {
            return this;
        }
        var copy = new Node(newOwner, isLeaf, hashes != null, slots.length / 2);
        copy.append(this, 0);
        return copy;
    }

    void insert(int index, Object key, int hash, @Nullable Object value) {
        reserve(count + 1);
        copy(this, index, index + 1, count - index);
        count++;
        setKey(index, key, hash);
        setValue(index, value);
    }

    void remove(int index) {
        copy(this, index + 1, index, count - index - 1);
        truncate(count - 1);
    }

    /** Appends the entries of another node, from an index on. */
    void append(Node source, int from) {
        int added = source.count - from;
        reserve(count + added);
        copy(source, from, count, added);
        count += added;
    }

    /** Moves the entries from an index on into a new node. */
    Node split(int from) {
        var right = new Node(owner, isLeaf, hashes != null, CAPACITY);
        right.append(this, from);
        truncate(from);
        return right;
    }

    private void truncate(int newCount) {
        Arrays.fill(slots, 2 * newCount, 2 * count, null);
        count = newCount;
    }

    private void copy(Node source, int from, int to, int length) {
        if (length > 0) {
            System.arraycopy(source.slots, 2 * from, slots, 2 * to, 2 * length);
            if (hashes != null && source.hashes != null) {
                System.arraycopy(source.hashes, from, hashes, to, length);
            }
        }
    }

    private void reserve(int entries) {
        if (2 * entries > slots.length) {
            int capacity = Math.min(CAPACITY, 2 * entries);
            slots = Arrays.copyOf(slots, 2 * capacity);
            hashes = hashes == null ? null : Arrays.copyOf(hashes, capacity);
        }
    }
}
