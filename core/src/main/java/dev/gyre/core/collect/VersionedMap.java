package dev.gyre.core.collect;

import dev.gyre.core.Internal;
import dev.gyre.core.types.Footprint;
import dev.gyre.core.types.Freezable;
import java.util.AbstractMap;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of both freezable maps: a reference to a {@link Version}. Freezing hands that version to a read-only
 * map, and the next write continues on a fork of it.
 *
 * <p>A map that is a value of another is <em>nested</em>. The enclosing tree stores its version instead of the map, so a frozen
 * tree leads only to the versions of its own time. Freezing does not visit the nested maps. Instead, each asks the enclosing
 * one before it writes: if that has forked since, it forks too, and stores its new version there. Changes of size travel
 * the same way. A map is nested in one place at most; in any other, it is a mutable value like a list.
 */
@SuppressWarnings({"unchecked", "ReferenceEquality"}) // a tree holds only a K and a V; maps are compared by identity
abstract class VersionedMap<K, V extends @Nullable Object> extends AbstractMap<K, V> implements Freezable {
    /** The entries and the size of a map between two freezes. */
    record Version(VersionedMap<?, ?> map, Tree tree, Footprint footprint) {}

    /** The place of a nested map, and the {@link Tree#owner} there for which its version was created. */
    private record Nesting(VersionedMap<?, ?> map, Object key, Object owner) {}

    // The fields are transient so that nothing mistakes them for the fields of a state.
    private final transient boolean isFrozen;
    private transient Version version;
    private transient boolean isShared;
    private transient @Nullable Nesting nesting;
    private transient int nestedMaps;

    /** Counts the insertions and removals, which invalidate iterators. */
    private transient int keyChanges;

    /** Counts all writes, after which an iterator has to find its place again. */
    private transient int writes;

    VersionedMap(Tree empty) {
        isFrozen = false;
        version = new Version(this, empty, new Footprint());
        version.footprint.addContainer(0);
    }

    VersionedMap(Version frozen) {
        isFrozen = true;
        version = frozen;
    }

    /** Returns a read-only map like this one. It may be called from any thread. */
    abstract VersionedMap<K, V> frozenAt(Version frozen);

    final Tree tree() {
        return version.tree;
    }

    /** Returns the present version, which will not change any more. */
    final Version share() {
        isShared = true;
        return version;
    }

    final void requireImmutableValues() {
        if (version.footprint.hasMutableValues()) {
            throw new IllegalStateException("the map cannot be frozen, because it has a key or a value that may change."
                    + " Use records and List.copyOf, or call freezeShallow() if the values are never changed");
        }
    }

    /**
     * {@inheritDoc}
     *
     * @hidden
     */
    @Internal
    @Override
    public Footprint footprint() {
        return version.footprint;
    }

    /**
     * {@inheritDoc}
     *
     * @hidden
     */
    @Internal
    @Override
    public @Nullable Freezable enclosing() {
        return nesting == null ? null : nesting.map;
    }

    private Tree writable() {
        if (isFrozen) {
            throw new UnsupportedOperationException("the map is frozen");
        }
        writes++;
        var place = nesting;
        if (place != null) {
            var outer = place.map.writable();
            if (isShared || place.owner != outer.owner) {
                fork();
                outer.put(place.key, version);
                nesting = new Nesting(place.map, place.key, outer.owner);
            }
        } else if (isShared) {
            fork();
        }
        return version.tree;
    }

    private void fork() {
        var footprint = new Footprint();
        footprint.add(version.footprint);
        version = new Version(this, version.tree.fork(), footprint);
        isShared = false;
    }

    private void resize(Footprint change) {
        version.footprint.add(change);
        if (nesting != null) {
            nesting.map.resize(change);
        }
    }

    private boolean isWithin(VersionedMap<?, ?> other) {
        return this == other || (nesting != null && nesting.map.isWithin(other));
    }

    /** Returns the value for what a tree stores. */
    @SuppressWarnings("NullAway") // null only if V permits it, or for an absent key
    final V valueOf(@Nullable Object stored) {
        if (stored instanceof Version nested) {
            return (V) (isFrozen ? nested.map.frozenAt(nested) : nested.map);
        }
        return (V) (stored == Tree.ABSENT ? null : stored);
    }

    /** Adds the size of a value that has left the tree to a sum. */
    private void release(@Nullable Object stored, Footprint sum) {
        if (stored instanceof Version nested) {
            nested.map.nesting = null;
            nested.map.isShared = true; // a frozen tree may still lead to its version
            nestedMaps--;
            sum.add(nested.footprint);
        } else {
            sum.addValue(stored);
        }
    }

    @Override
    public int size() {
        return tree().size();
    }

    @Override
    public boolean containsKey(Object key) {
        return tree().get(key) != Tree.ABSENT;
    }

    @Override
    public @Nullable V get(Object key) {
        return valueOf(tree().get(key));
    }

    @Override
    public @Nullable V put(K key, V value) {
        var tree = writable();
        var previous = tree.put(key, value);
        var change = new Footprint();
        if (previous == Tree.ABSENT) {
            keyChanges++;
            change.addObject();
            change.addValue(key);
        } else if (previous instanceof Version nested && nested.map == value) {
            tree.put(key, nested);
            return value;
        } else {
            release(previous, change);
            change.negate();
        }
        if (value instanceof VersionedMap<?, ?> inner && inner.nesting == null && !isWithin(inner)) {
            nest(key, inner);
            change.add(inner.footprint());
        } else {
            change.addValue(value);
        }
        resize(change);
        return valueOf(previous);
    }

    private void nest(K key, VersionedMap<?, ?> inner) {
        // The version of a frozen map names the map from which it was taken.
        tree().put(key, inner.isFrozen ? new Version(inner, inner.tree(), inner.footprint()) : inner.version);
        inner.nesting = inner.isFrozen ? null : new Nesting(this, key, tree().owner);
        nestedMaps++;
    }

    @Override
    public @Nullable V remove(Object key) {
        var removed = writable().remove(key);
        if (removed == null) {
            return null;
        }
        keyChanges++;
        var change = new Footprint();
        change.addObject();
        change.addValue(removed.getKey());
        release(removed.getValue(), change);
        change.negate();
        resize(change);
        return valueOf(removed.getValue());
    }

    @Override
    public void clear() {
        var tree = writable();
        while (nestedMaps > 0) {
            remove(Objects.requireNonNull(tree.seek(null, true, false)).key());
        }
        keyChanges++;
        tree.clear();
        var change = new Footprint();
        change.add(version.footprint);
        change.negate();
        change.addContainer(0);
        resize(change);
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return new EntrySet<>(this, () -> entriesFrom(tree().seek(null, true, true), true, key -> true));
    }

    /** Returns the entries from a position on, as long as their keys are in a range. */
    final Iterator<Entry<K, V>> entriesFrom(
            Tree.@Nullable Position first, boolean isAscending, Predicate<Object> range) {
        return new Cursor(first, isAscending, range);
    }

    private final class Cursor implements Iterator<Entry<K, V>> {
        private final boolean isAscending;
        private final Predicate<Object> range;
        private int knownKeyChanges = keyChanges;
        private int knownWrites = writes;
        private @Nullable Node leaf;
        private int index;
        private @Nullable Object nextKey;
        private @Nullable Object lastKey;

        @SuppressWarnings("UnusedVariable") // see Node.prefetch
        private int prefetched;

        Cursor(Tree.@Nullable Position first, boolean isAscending, Predicate<Object> range) {
            this.isAscending = isAscending;
            this.range = range;
            moveTo(first);
        }

        private void moveTo(Tree.@Nullable Position position) {
            leaf = position == null ? null : position.leaf();
            index = position == null ? 0 : position.index();
            nextKey = position == null ? null : position.key();
        }

        private void requireSameKeys() {
            if (knownKeyChanges != keyChanges) {
                throw new ConcurrentModificationException();
            }
        }

        @Override
        public boolean hasNext() {
            return nextKey != null && range.test(nextKey);
        }

        @Override
        public Entry<K, V> next() {
            requireSameKeys();
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            if (knownWrites != writes) {
                knownWrites = writes;
                moveTo(tree().seek(nextKey, true, isAscending));
            }
            var node = Objects.requireNonNull(leaf);
            var entry = new LiveEntry((K) node.key(index), valueOf(node.value(index)));
            lastKey = nextKey;
            index += isAscending ? 1 : -1;
            if (index >= 0 && index < node.count) {
                nextKey = node.key(index);
            } else {
                moveTo(tree().seek(lastKey, false, isAscending));
                prefetched = leaf == null ? 0 : leaf.prefetch();
            }
            return entry;
        }

        @Override
        public void remove() {
            var key = lastKey;
            if (key == null) {
                throw new IllegalStateException("there is no current entry");
            }
            requireSameKeys();
            VersionedMap.this.remove(key);
            knownKeyChanges = keyChanges;
            lastKey = null;
        }
    }

    @SuppressWarnings("serial") // the map is not serializable
    private final class LiveEntry extends SimpleEntry<K, V> {
        LiveEntry(K key, V value) {
            super(key, value);
        }

        @Override
        public V setValue(V value) {
            if (containsKey(getKey())) {
                put(getKey(), value);
            }
            return super.setValue(value);
        }
    }
}
