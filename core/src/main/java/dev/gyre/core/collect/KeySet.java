package dev.gyre.core.collect;

import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.Spliterator;
import java.util.Spliterators;
import org.jspecify.annotations.Nullable;

/** The keys of a map. */
class KeySet<K> extends AbstractSet<K> {
    private final Map<K, ?> map;

    KeySet(Map<K, ?> map) {
        this.map = map;
    }

    /** Does not ask for the size, which a range has to count even if a stream takes only its first item. */
    static <T extends @Nullable Object> Spliterator<T> ordered(Collection<T> items) {
        return Spliterators.spliteratorUnknownSize(items.iterator(), Spliterator.ORDERED);
    }

    @Override
    public Iterator<K> iterator() {
        Iterator<? extends Map.Entry<K, ?>> entries = map.entrySet().iterator();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return entries.hasNext();
            }

            @Override
            public K next() {
                return entries.next().getKey();
            }

            @Override
            public void remove() {
                entries.remove();
            }
        };
    }

    @Override
    public Spliterator<K> spliterator() {
        return ordered(this);
    }

    @Override
    public int size() {
        return map.size();
    }

    @Override
    public boolean isEmpty() {
        return map.isEmpty();
    }

    @Override
    public boolean contains(Object key) {
        return map.containsKey(key);
    }

    @Override
    public boolean remove(Object key) {
        boolean wasPresent = contains(key);
        map.remove(key);
        return wasPresent;
    }
}
