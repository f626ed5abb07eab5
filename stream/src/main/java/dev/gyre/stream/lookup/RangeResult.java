package dev.gyre.stream.lookup;

import dev.gyre.stream.query.KeyRange;
import dev.gyre.stream.state.SortKeys;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.TreeMap;

/** The entries with the lowest keys in a range, among those that are offered in any order. It is not thread-safe. */
final class RangeResult {
    private final KeyRange range;
    private final TreeMap<Object, Object> lowest = new TreeMap<>(SortKeys::compare);

    RangeResult(KeyRange range) {
        this.range = range;
    }

    /** Returns whether an entry with this key would be kept. */
    boolean wants(Object key) {
        return range.contains(key) && (lowest.size() < range.limit() || SortKeys.compare(key, lowest.lastKey()) < 0);
    }

    void offer(Object key, Object value) {
        if (wants(key)) {
            lowest.put(key, value);
            if (lowest.size() > range.limit()) {
                lowest.pollLastEntry();
            }
        }
    }

    /** Returns the entries as a map in the order of their keys, or nothing if there are none. */
    Optional<Object> entries() {
        return lowest.isEmpty() ? Optional.empty() : Optional.of(new LinkedHashMap<>(lowest));
    }
}
