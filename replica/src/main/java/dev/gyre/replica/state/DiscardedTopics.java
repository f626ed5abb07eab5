package dev.gyre.replica.state;

import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A bounded summary of the topics of the events that a history has discarded. It lets a watch of a quiet prefix
 * continue when a burst on other topics has overtaken it.
 *
 * <p>It holds ranges of topics, each with the index of its latest event. When there are too many, the neighbors that
 * have the most in common are merged. So it may report a loss where there was none, but never misses one.
 */
final class DiscardedTopics {
    private static final int MAX_RANGES = 512;

    private record Range(String last, long index) {}

    /** Disjoint ranges, by their first topics. */
    private final NavigableMap<String, Range> ranges = new TreeMap<>();

    void add(String topic, long index) {
        var below = ranges.floorEntry(topic);
        if (below != null && below.getValue().last.compareTo(topic) >= 0) {
            ranges.put(below.getKey(), new Range(below.getValue().last, index));
            return;
        }
        ranges.put(topic, new Range(topic, index));
        if (ranges.size() > MAX_RANGES) {
            mergeNeighbors();
        }
    }

    private void mergeNeighbors() {
        var firsts = List.copyOf(ranges.keySet());
        var lasts = ranges.values().stream().map(Range::last).toList();
        IntStream.range(1, firsts.size())
                .boxed()
                .sorted(Comparator.comparingInt(i -> -commonLength(lasts.get(i - 1), firsts.get(i))))
                .limit(MAX_RANGES / 2)
                .forEach(i -> mergeWithPrevious(firsts.get(i)));
    }

    private static int commonLength(String one, String other) {
        int length = 0;
        while (length < Math.min(one.length(), other.length()) && one.charAt(length) == other.charAt(length)) {
            length++;
        }
        return length;
    }

    private void mergeWithPrevious(String first) {
        var range = Objects.requireNonNull(ranges.remove(first));
        var previous = Objects.requireNonNull(ranges.lowerEntry(first));
        ranges.put(previous.getKey(), new Range(range.last, Math.max(range.index, previous.getValue().index)));
    }

    /** Returns whether an event with this prefix, and an index above {@code after}, may have been discarded. */
    boolean mayInclude(String prefix, long after) {
        var below = ranges.lowerEntry(prefix);
        if (below != null && below.getValue().last.compareTo(prefix) >= 0 && below.getValue().index > after) {
            return true;
        }
        return ranges.tailMap(prefix, true).entrySet().stream()
                .takeWhile(range -> range.getKey().startsWith(prefix))
                .anyMatch(range -> range.getValue().index > after);
    }
}
