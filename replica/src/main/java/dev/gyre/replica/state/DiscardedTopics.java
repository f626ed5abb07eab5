package dev.gyre.replica.state;

import dev.gyre.replica.wire.Binary;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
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
    private static final int MIN_RANGES = 32;

    /** Keeps the summary a small part of its history's memory. */
    private static final int HISTORY_BYTES_PER_RANGE = 2 << 10;

    /** Bounds the size of a range. Longer topics are told apart only by their beginnings. */
    private static final int MAX_TOPIC_LENGTH = 128;

    /** The heap that a range with two topics of a usual length takes. */
    private static final long RANGE_BYTES = 224;

    private record Range(String last, long index) {}

    /** Disjoint ranges, by their first topics. */
    private final NavigableMap<String, Range> ranges = new TreeMap<>();

    private long unknownIndex;
    private int maxRanges;

    /** @param unknownIndex the last discarded event whose topic is not known */
    DiscardedTopics(long unknownIndex, long historyBytes) {
        this.unknownIndex = unknownIndex;
        fitTo(historyBytes);
    }

    /** Adapts the size of this summary to that of its history. */
    void fitTo(long historyBytes) {
        maxRanges = Math.clamp(historyBytes / HISTORY_BYTES_PER_RANGE, MIN_RANGES, MAX_RANGES);
        if (ranges.size() > maxRanges) {
            mergeNeighbors();
        }
    }

    long memoryBytes() {
        return ranges.size() * RANGE_BYTES;
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    private static String shortened(String topic) {
        return topic.substring(0, Math.min(topic.length(), MAX_TOPIC_LENGTH));
    }

    void add(String wholeTopic, long index) {
        var topic = shortened(wholeTopic);
        var below = ranges.floorEntry(topic);
        if (below != null && below.getValue().last.compareTo(topic) >= 0) {
            ranges.put(below.getKey(), new Range(below.getValue().last, index));
            return;
        }
        ranges.put(topic, new Range(topic, index));
        if (ranges.size() > maxRanges) {
            mergeNeighbors();
        }
    }

    private void mergeNeighbors() {
        var firsts = List.copyOf(ranges.keySet());
        var lasts = ranges.values().stream().map(Range::last).toList();
        IntStream.range(1, firsts.size())
                .boxed()
                .sorted(Comparator.comparingInt(i -> -commonLength(lasts.get(i - 1), firsts.get(i))))
                .limit(ranges.size() - maxRanges / 2)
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
    boolean mayInclude(String wholePrefix, long after) {
        if (after < unknownIndex) {
            return true;
        }
        var prefix = shortened(wholePrefix);
        var below = ranges.lowerEntry(prefix);
        if (below != null && below.getValue().last.compareTo(prefix) >= 0 && below.getValue().index > after) {
            return true;
        }
        return ranges.tailMap(prefix, true).entrySet().stream()
                .takeWhile(range -> range.getKey().startsWith(prefix))
                .anyMatch(range -> range.getValue().index > after);
    }

    /** Returns the stored form. It is a JSON string in Base64, which both forms of a ledger can hold as an event. */
    byte[] toJson() {
        var bytes = Binary.encode(ranges, 1 << 10, (all, out) -> {
            out.writeLong(unknownIndex);
            for (var range : all.entrySet()) {
                Binary.writeText(range.getKey(), out);
                Binary.writeText(range.getValue().last, out);
                out.writeLong(range.getValue().index);
            }
        });
        return ('"' + Base64.getEncoder().encodeToString(bytes) + '"').getBytes(StandardCharsets.US_ASCII);
    }

    /** Fills an empty summary with the result of {@link #toJson}. */
    void load(byte[] json) {
        var bytes = Base64.getDecoder().decode(Arrays.copyOfRange(json, 1, json.length - 1));
        unknownIndex = Binary.decode("the summary of discarded events", bytes, in -> {
            long unknown = in.getLong();
            while (in.hasRemaining()) {
                ranges.put(Binary.readText(in), new Range(Binary.readText(in), in.getLong()));
            }
            return unknown;
        });
    }
}
