package dev.gyre.core.collect;

import java.util.AbstractMap;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A B+ tree that shares its nodes with its earlier versions.
 *
 * <p>Each node names the tree that created it, and only that tree changes it in place. {@link #fork} creates a tree with the
 * same root, which copies each node the first time that it writes to it. Between two forks, writing therefore allocates
 * nothing unless a node splits, and there is no object per entry.
 *
 * <p>Keys that arrive in order, as they do from a snapshot, cost one comparison per level and leave the nodes full.
 */
final class Tree {
    /** The result for a key that the tree does not have, since values may be null. */
    static final Object ABSENT = new Object();

    /** The place of an entry, until the tree changes. */
    record Position(Node leaf, int index) {
        Object key() {
            return leaf.key(index);
        }
    }

    /** Not the tree itself, which its surviving nodes would keep alive together with all its others. */
    final Object owner = new Object();

    /** Null for the {@link HashOrder}. */
    private final @Nullable Comparator<Object> order;

    private Node root;
    private int size;

    /** Whether the last key that was put was above all others. */
    private boolean isAppending;

    /** The second result of {@link #insert}: the new right neighbour of a node that was full. */
    private @Nullable Node sibling;

    Tree(@Nullable Comparator<Object> order) {
        this.order = order;
        root = new Node(owner, true, order == null, 0);
    }

    private Tree(Tree earlier) {
        order = earlier.order;
        root = earlier.root;
        size = earlier.size;
    }

    /** Returns a tree with the same entries. This one must not be changed afterwards. */
    Tree fork() {
        return new Tree(this);
    }

    int size() {
        return size;
    }

    void clear() {
        root = new Node(owner, true, order == null, 0);
        size = 0;
    }

    private int hashOf(Object key) {
        Objects.requireNonNull(key, "a key must not be null");
        return order == null ? HashOrder.hash(key) : 0;
    }

    private int compare(Object key, int hash, Node node, int index) {
        if (order != null) {
            return order.compare(key, node.key(index));
        }
        int byHash = Integer.compare(hash, node.hash(index));
        return byHash != 0 ? byHash : HashOrder.compare(key, node.key(index));
    }

    /** Returns the index of a key, or the complement of the index at which it belongs. */
    private int search(Node node, Object key, int hash) {
        int low = node.isLeaf ? 0 : 1;
        int high = node.count - 1;
        for (int at = isAppending ? high : (low + high) >>> 1; low <= high; at = (low + high) >>> 1) {
            int sign = compare(key, hash, node, at);
            if (sign == 0) {
                return at;
            } else if (sign > 0) {
                low = at + 1;
            } else {
                high = at - 1;
            }
        }
        return ~low;
    }

    private int childFor(Node branch, Object key, int hash) {
        int found = search(branch, key, hash);
        return found >= 0 ? found : ~found - 1;
    }

    private Node ownChild(Node branch, int index) {
        var child = branch.child(index);
        var own = child.ownedBy(owner);
        if (!own.equals(child)) { // a needless store would make the collector scan the branch
            branch.setValue(index, own);
        }
        return own;
    }

    /** Returns the value of a key, or {@link #ABSENT}. */
    @Nullable Object get(Object key) {
        int hash = hashOf(key);
        var node = root;
        while (!node.isLeaf) {
            node = node.child(childFor(node, key, hash));
        }
        int found = search(node, key, hash);
        return found >= 0 ? node.value(found) : ABSENT;
    }

    /** Returns the previous value, or {@link #ABSENT}. */
    @Nullable Object put(Object key, @Nullable Object value) {
        int hash = hashOf(key);
        if (size == 0 && order != null) {
            var unused = order.compare(key, key); // refuses a key that cannot be compared
        }
        root = root.ownedBy(owner);
        var previous = insert(root, key, hash, value, true);
        var right = sibling;
        if (right != null) {
            sibling = null;
            var left = root;
            root = new Node(owner, false, order == null, 2);
            root.insert(0, left.key(0), left.hash(0), left);
            root.insert(1, right.key(0), right.hash(0), right);
        }
        return previous;
    }

    private @Nullable Object insert(Node node, Object key, int hash, @Nullable Object value, boolean isLast) {
        if (node.isLeaf) {
            int found = search(node, key, hash);
            isAppending = isLast && ~found == node.count;
            if (found >= 0) {
                var previous = node.value(found);
                node.setValue(found, value);
                return previous;
            }
            add(node, ~found, key, hash, value);
            size++;
            return ABSENT;
        }
        int index = childFor(node, key, hash);
        var previous = insert(ownChild(node, index), key, hash, value, isLast && index == node.count - 1);
        var right = sibling;
        if (right != null) {
            sibling = null;
            add(node, index + 1, right.key(0), right.hash(0), right);
        }
        return previous;
    }

    private void add(Node node, int index, Object key, int hash, @Nullable Object value) {
        if (node.count < Node.CAPACITY) {
            node.insert(index, key, hash, value);
            return;
        }
        int kept = isAppending ? Node.CAPACITY : Node.CAPACITY / 2;
        var right = node.split(kept);
        if (index < kept) {
            node.insert(index, key, hash, value);
        } else {
            right.insert(index - kept, key, hash, value);
        }
        sibling = right;
    }

    /** Removes a key, and returns its entry with the key as it was stored; null if there is none. */
    Map.@Nullable Entry<Object, @Nullable Object> remove(Object key) {
        root = root.ownedBy(owner);
        var removed = remove(root, key, hashOf(key));
        while (!root.isLeaf && root.count == 1) {
            root = root.child(0);
        }
        return removed;
    }

    private Map.@Nullable Entry<Object, @Nullable Object> remove(Node node, Object key, int hash) {
        if (node.isLeaf) {
            int found = search(node, key, hash);
            if (found < 0) {
                return null;
            }
            var removed =
                    new AbstractMap.SimpleImmutableEntry<Object, @Nullable Object>(node.key(found), node.value(found));
            node.remove(found);
            size--;
            return removed;
        }
        int index = childFor(node, key, hash);
        var child = ownChild(node, index);
        var removed = remove(child, key, hash);
        if (child.count == 0) {
            node.remove(index);
        } else if (child.count < Node.CAPACITY / 2) {
            mergeIfSmall(node, index);
            mergeIfSmall(node, index - 1);
        }
        return removed;
    }

    /** Merges a child with the next one if that leaves room, so that the next insertion does not split them again. */
    private void mergeIfSmall(Node branch, int index) {
        int next = index + 1;
        if (index < 0
                || next >= branch.count
                || branch.child(index).count + branch.child(next).count > Node.CAPACITY * 3 / 4) {
            return;
        }
        var left = ownChild(branch, index);
        int seam = left.count;
        left.append(branch.child(next), 0);
        if (!left.isLeaf) {
            left.setKey(seam, branch.key(next), branch.hash(next));
        }
        branch.remove(next);
    }

    /** Returns the nearest entry from a key on in one direction, or for a null key the first in that direction. */
    @Nullable Position seek(@Nullable Object key, boolean isInclusive, boolean isAscending) {
        return seek(root, key, key == null ? 0 : hashOf(key), isInclusive, isAscending ? 1 : -1);
    }

    private @Nullable Position seek(Node node, @Nullable Object key, int hash, boolean isInclusive, int step) {
        int index = step > 0 ? 0 : node.count - 1;
        if (node.isLeaf) {
            if (key != null) {
                int found = search(node, key, hash);
                index = found >= 0 ? found + (isInclusive ? 0 : step) : ~found + Math.min(step, 0);
            }
            return index >= 0 && index < node.count ? new Position(node, index) : null;
        }
        index = key == null ? index : childFor(node, key, hash);
        var found = seek(node.child(index), key, hash, isInclusive, step);
        index += step;
        return found != null || index < 0 || index == node.count ? found : seek(node.child(index), null, 0, true, step);
    }
}
