package dev.gyre.replica.node;

import java.util.LinkedHashSet;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.TreeMap;

/** Values that are filed under prefixes, and are found by a topic without visiting the other prefixes. */
final class PrefixIndex<T> {
    private final NavigableMap<String, SequencedSet<T>> byPrefix = new TreeMap<>();

    boolean isEmpty() {
        return byPrefix.isEmpty();
    }

    void add(String prefix, T value) {
        byPrefix.computeIfAbsent(prefix, absent -> new LinkedHashSet<>(2)).add(value);
    }

    boolean contains(String prefix, T value) {
        var values = byPrefix.get(prefix);
        return values != null && values.contains(value);
    }

    void remove(String prefix, T value) {
        var values = byPrefix.get(prefix);
        if (values != null && values.remove(value) && values.isEmpty()) {
            byPrefix.remove(prefix);
        }
    }

    /** Removes and returns a value. The index must not be empty. */
    T removeFirst() {
        var first = Objects.requireNonNull(byPrefix.firstEntry());
        var value = first.getValue().getFirst();
        remove(first.getKey(), value);
        return value;
    }

    /** Moves the values under all prefixes of a topic to an index that has none of those prefixes. */
    void moveMatches(String topic, PrefixIndex<T> target) {
        var rest = topic;
        for (var below = byPrefix.floorEntry(rest); below != null; below = byPrefix.floorEntry(rest)) {
            var candidate = below.getKey();
            if (rest.startsWith(candidate)) {
                target.byPrefix.put(candidate, below.getValue());
                byPrefix.remove(candidate);
            } else {
                // A prefix that is longer than the common part would sort between the two.
                int common = 0;
                while (candidate.charAt(common) == rest.charAt(common)) {
                    common++;
                }
                rest = rest.substring(0, common);
            }
        }
    }
}
