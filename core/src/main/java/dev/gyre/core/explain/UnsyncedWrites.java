package dev.gyre.core.explain;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The writes of a node that no completed sync covers. */
final class UnsyncedWrites {
    private final Map<String, NavigableMap<Long, Step>> byFile = new TreeMap<>();
    private long count;

    void add(String file, Step writer) {
        byFile.computeIfAbsent(file, absent -> new TreeMap<>()).put(count++, writer);
    }

    /** Returns a mark that covers the writes so far. */
    long mark() {
        return count;
    }

    void settle(String file, long mark) {
        var writes = byFile.get(file);
        if (writes != null) {
            writes.headMap(mark).clear();
        }
    }

    /** Removes all writes, and returns their steps in order. */
    List<Step> drain() {
        var all = new TreeMap<Long, Step>();
        byFile.values().forEach(all::putAll);
        byFile.clear();
        return all.values().stream().distinct().toList();
    }
}
