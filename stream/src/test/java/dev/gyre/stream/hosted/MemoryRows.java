package dev.gyre.stream.hosted;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The rows of a host, in memory. */
final class MemoryRows implements RowStorage {
    private final Map<Range, TreeMap<ByteBuffer, byte[]>> ranges = new HashMap<>();

    /** The bytes that have been written. */
    long writtenBytes;

    private record Range(int group, long number) {}

    /** Returns an independent copy, as a checkpoint is. */
    MemoryRows copy() {
        var copy = new MemoryRows();
        ranges.forEach((range, rows) -> copy.ranges.put(range, new TreeMap<>(rows)));
        return copy;
    }

    long rowCount() {
        return ranges.values().stream().mapToLong(TreeMap::size).sum();
    }

    private NavigableMap<ByteBuffer, byte[]> rows(int group, long range) {
        return ranges.computeIfAbsent(new Range(group, range), first -> new TreeMap<>());
    }

    @Override
    public byte @Nullable [] get(int group, long range, byte[] key) {
        return rows(group, range).get(ByteBuffer.wrap(key));
    }

    @Override
    public void put(int group, long range, byte[] key, byte[] value) {
        writtenBytes += key.length + value.length;
        rows(group, range).put(ByteBuffer.wrap(key), value);
    }

    @Override
    public void remove(int group, long range, byte[] key) {
        rows(group, range).remove(ByteBuffer.wrap(key));
    }

    @Override
    public Cursor scan(int group, long range) {
        var keys = List.copyOf(rows(group, range).keySet()).iterator();
        return () -> {
            while (keys.hasNext()) {
                var key = keys.next().array();
                var value = get(group, range, key);
                if (value != null) {
                    return Map.entry(key, value);
                }
            }
            return null;
        };
    }

    @Override
    public void clear(int group, long range) {
        ranges.remove(new Range(group, range));
    }
}
