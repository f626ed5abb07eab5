package dev.gyre.core.collect;

import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Spliterator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The entries of a map, which are looked up by their keys. */
final class EntrySet<K, V extends @Nullable Object> extends AbstractSet<Map.Entry<K, V>> {
    private final Map<K, V> map;
    private final Supplier<Iterator<Map.Entry<K, V>>> iterators;

    EntrySet(Map<K, V> map, Supplier<Iterator<Map.Entry<K, V>>> iterators) {
        this.map = map;
        this.iterators = iterators;
    }

    @Override
    public Iterator<Map.Entry<K, V>> iterator() {
        return iterators.get();
    }

    @Override
    public Spliterator<Map.Entry<K, V>> spliterator() {
        return KeySet.ordered(this);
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
    public boolean contains(Object other) {
        return other instanceof Map.Entry<?, ?> entry
                && map.containsKey(entry.getKey())
                && Objects.equals(map.get(entry.getKey()), entry.getValue());
    }

    @Override
    public boolean remove(Object other) {
        return other instanceof Map.Entry<?, ?> entry && map.remove(entry.getKey(), entry.getValue());
    }
}
