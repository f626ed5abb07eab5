package dev.gyre.core.collect;

import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.Spliterator;
import org.jspecify.annotations.Nullable;

/** A view of the entries of a {@link FreezableSortedMap} between two optional bounds, in either direction. */
final class Range<K, V extends @Nullable Object> extends AbstractMap<K, V> implements NavigableMap<K, V> {
    record Bound(Object key, boolean isInclusive) {}

    private final FreezableSortedMap<K, V> map;

    /** The bounds in the direction of this view. */
    private final @Nullable Bound start;

    private final @Nullable Bound end;
    private final boolean isAscending;

    Range(FreezableSortedMap<K, V> map, @Nullable Bound start, @Nullable Bound end, boolean isAscending) {
        this.map = map;
        this.start = start;
        this.end = end;
        this.isAscending = isAscending;
    }

    static <K> @Nullable K keyOf(@Nullable Entry<K, ?> entry) {
        return entry == null ? null : entry.getKey();
    }

    private int compare(Object one, Object other) {
        var order = FreezableSortedMap.orderOf(map.comparator());
        return isAscending ? order.compare(one, other) : order.compare(other, one);
    }

    private boolean isBeforeStart(Object key) {
        return start != null && compare(key, start.key) < (start.isInclusive ? 0 : 1);
    }

    private boolean isAfterEnd(Object key) {
        return end != null && compare(end.key, key) < (end.isInclusive ? 0 : 1);
    }

    private boolean covers(Object key) {
        return !isBeforeStart(key) && !isAfterEnd(key);
    }

    private static IllegalArgumentException outside(Object key) {
        return new IllegalArgumentException("the key " + key + " is outside the range of this view");
    }

    /** Returns a bound of a narrower view. An exclusive one may lie on an exclusive bound of this view. */
    private Bound bound(K key, boolean isInclusive) {
        Objects.requireNonNull(key, "a key must not be null");
        boolean isWithin = isInclusive
                ? covers(key)
                : (start == null || compare(key, start.key) >= 0) && (end == null || compare(key, end.key) <= 0);
        if (!isWithin) {
            throw outside(key);
        }
        return new Bound(key, isInclusive);
    }

    private Tree.@Nullable Position first() {
        return map.tree().seek(start == null ? null : start.key, start == null || start.isInclusive, isAscending);
    }

    private @Nullable Entry<K, V> next(K key, boolean isInclusive) {
        Objects.requireNonNull(key, "a key must not be null");
        return entryAt(isBeforeStart(key) ? first() : map.tree().seek(key, isInclusive, isAscending));
    }

    @SuppressWarnings("unchecked") // the tree holds the keys of this map
    private @Nullable Entry<K, V> entryAt(Tree.@Nullable Position position) {
        return position == null || isAfterEnd(position.key())
                ? null
                : new SimpleImmutableEntry<>(
                        (K) position.key(), map.valueOf(position.leaf().value(position.index())));
    }

    @Override
    public int size() {
        return start == null && end == null
                ? map.size()
                : (int) entrySet().stream().count();
    }

    @Override
    public @Nullable V put(K key, V value) {
        if (!covers(key)) {
            throw outside(key);
        }
        return map.put(key, value);
    }

    @Override
    public Collection<V> values() {
        var values = super.values();
        return new AbstractCollection<V>() {
            @Override
            public Iterator<V> iterator() {
                return values.iterator();
            }

            @Override
            public Spliterator<V> spliterator() {
                return KeySet.ordered(this);
            }

            @Override
            public int size() {
                return values.size();
            }

            @Override
            public boolean isEmpty() {
                return values.isEmpty();
            }
        };
    }

    @Override
    public @Nullable Entry<K, V> pollFirstEntry() {
        var entry = firstEntry();
        if (entry != null) {
            map.remove(entry.getKey());
        }
        return entry;
    }

    @Override
    public NavigableMap<K, V> subMap(K from, boolean fromInclusive, K to, boolean toInclusive) {
        if (compare(from, to) > 0) {
            throw new IllegalArgumentException("the range starts at " + from + ", which is after its end " + to);
        }
        return new Range<>(map, bound(from, fromInclusive), bound(to, toInclusive), isAscending);
    }

    @Override
    public boolean isEmpty() {
        return firstEntry() == null;
    }

    @Override
    public boolean containsKey(Object key) {
        return covers(key) && map.containsKey(key);
    }

    @Override
    public @Nullable V get(Object key) {
        return covers(key) ? map.get(key) : null;
    }

    @Override
    public @Nullable V remove(Object key) {
        return covers(key) ? map.remove(key) : null;
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return new EntrySet<>(this, () -> map.entriesFrom(first(), isAscending, key -> !isAfterEnd(key)));
    }

    @Override
    public @Nullable Comparator<? super K> comparator() {
        return isAscending ? map.comparator() : Collections.reverseOrder(map.comparator());
    }

    @Override
    public @Nullable Entry<K, V> firstEntry() {
        return entryAt(first());
    }

    @Override
    public @Nullable Entry<K, V> lastEntry() {
        return descendingMap().firstEntry();
    }

    @Override
    public @Nullable Entry<K, V> pollLastEntry() {
        return descendingMap().pollFirstEntry();
    }

    @Override
    public K firstKey() {
        return keySet().iterator().next();
    }

    @Override
    public K lastKey() {
        return descendingMap().firstKey();
    }

    @Override
    public @Nullable Entry<K, V> ceilingEntry(K key) {
        return next(key, true);
    }

    @Override
    public @Nullable Entry<K, V> higherEntry(K key) {
        return next(key, false);
    }

    @Override
    public @Nullable Entry<K, V> floorEntry(K key) {
        return descendingMap().ceilingEntry(key);
    }

    @Override
    public @Nullable Entry<K, V> lowerEntry(K key) {
        return descendingMap().higherEntry(key);
    }

    @Override
    public @Nullable K ceilingKey(K key) {
        return keyOf(ceilingEntry(key));
    }

    @Override
    public @Nullable K higherKey(K key) {
        return keyOf(higherEntry(key));
    }

    @Override
    public @Nullable K floorKey(K key) {
        return keyOf(floorEntry(key));
    }

    @Override
    public @Nullable K lowerKey(K key) {
        return keyOf(lowerEntry(key));
    }

    @Override
    public Set<K> keySet() {
        return navigableKeySet();
    }

    @Override
    public NavigableSet<K> navigableKeySet() {
        return new NavigableKeySet<>(this);
    }

    @Override
    public NavigableSet<K> descendingKeySet() {
        return descendingMap().navigableKeySet();
    }

    @Override
    public NavigableMap<K, V> descendingMap() {
        return new Range<>(map, /* start= */ end, /* end= */ start, !isAscending);
    }

    @Override
    public NavigableMap<K, V> headMap(K to, boolean inclusive) {
        return new Range<>(map, start, bound(to, inclusive), isAscending);
    }

    @Override
    public NavigableMap<K, V> tailMap(K from, boolean inclusive) {
        return new Range<>(map, bound(from, inclusive), end, isAscending);
    }

    @Override
    public SortedMap<K, V> subMap(K from, K to) {
        return subMap(from, true, to, false);
    }

    @Override
    public SortedMap<K, V> headMap(K to) {
        return headMap(to, false);
    }

    @Override
    public SortedMap<K, V> tailMap(K from) {
        return tailMap(from, true);
    }
}
