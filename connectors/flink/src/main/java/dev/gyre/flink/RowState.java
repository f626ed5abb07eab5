package dev.gyre.flink;

import dev.gyre.stream.hosted.RowStorage;
import java.util.Iterator;
import java.util.Map;
import org.apache.flink.api.common.state.MapState;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.typeutils.base.LongSerializer;
import org.apache.flink.api.common.typeutils.base.array.BytePrimitiveArraySerializer;
import org.apache.flink.runtime.state.KeyedStateBackend;
import org.apache.flink.util.FlinkRuntimeException;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a stage in Flink's keyed state. The key group is the Flink key, the range is the namespace, and each row is an entry
 * of one map state. A backend on disk stores each entry on its own, so it can read single rows and scan single ranges.
 */
final class RowState implements RowStorage {
    private final KeyedStateBackend<Integer> backend;
    private final int[] keys;
    private final MapStateDescriptor<RowKey, byte[]> descriptor =
            new MapStateDescriptor<>("rows", RowKey.Serializer.INSTANCE, BytePrimitiveArraySerializer.INSTANCE);

    /** By key group, the number of deletions so far. */
    private final long[] deletions;

    RowState(KeyedStateBackend<Integer> backend, int groups) {
        this.backend = backend;
        this.keys = KeyGroupKeys.of(groups);
        this.deletions = new long[groups];
    }

    private MapState<RowKey, byte[]> select(int group, long range) throws Exception {
        backend.setCurrentKeyAndKeyGroup(keys[group], group);
        return backend.getPartitionedState(range, LongSerializer.INSTANCE, descriptor);
    }

    @Override
    public byte @Nullable [] get(int group, long range, byte[] key) {
        try {
            return select(group, range).get(new RowKey(key));
        } catch (Exception e) {
            throw failed("read", group, e);
        }
    }

    @Override
    public void put(int group, long range, byte[] key, byte[] value) {
        try {
            select(group, range).put(new RowKey(key), value);
        } catch (Exception e) {
            throw failed("write", group, e);
        }
    }

    @Override
    public void remove(int group, long range, byte[] key) {
        deletions[group]++;
        try {
            select(group, range).remove(new RowKey(key));
        } catch (Exception e) {
            throw failed("write", group, e);
        }
    }

    @Override
    public void clear(int group, long range) {
        deletions[group]++;
        try {
            select(group, range).clear();
        } catch (Exception e) {
            throw failed("write", group, e);
        }
    }

    @Override
    public Cursor scan(int group, long range) {
        try {
            return new Pass(group, range, select(group, range).iterator());
        } catch (Exception e) {
            throw failed("read", group, e);
        }
    }

    /**
     * A pass over a range. RocksDB's iterator reads entries in batches. For the next batch it seeks the entry that it has returned
     * last, and skips what it finds there unless it has removed that entry itself. It would thus return rows that have been deleted
     * meanwhile, and miss the row after such a one.
     */
    private final class Pass implements Cursor {
        private final int group;
        private final long range;
        private final long deletionsAtStart;
        private final Iterator<Map.Entry<RowKey, byte[]>> entries;

        /** Is updated before a row is returned, so that the next batch is read before that row can be deleted. */
        private boolean hasNext;

        Pass(int group, long range, Iterator<Map.Entry<RowKey, byte[]>> entries) {
            this.group = group;
            this.range = range;
            this.deletionsAtStart = deletions[group];
            this.entries = entries;
            this.hasNext = entries.hasNext();
        }

        @Override
        public Map.@Nullable Entry<byte[], byte[]> next() {
            while (hasNext) {
                var entry = entries.next();
                var key = entry.getKey().bytes();
                var value = deletions[group] == deletionsAtStart ? entry.getValue() : get(group, range, key);
                if (value == null) {
                    entries.remove();
                }
                hasNext = entries.hasNext();
                if (value != null) {
                    return Map.entry(key, value);
                }
            }
            return null;
        }
    }

    private static FlinkRuntimeException failed(String action, int group, Exception cause) {
        return new FlinkRuntimeException(
                "Flink's state backend cannot " + action + " the rows of key group " + group, cause);
    }
}
