package dev.gyre.stream.hosted;

import static dev.gyre.stream.rows.RowsReference.RANGE_BYTES;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.disk.RowStore;
import dev.gyre.stream.exchange.Batch;
import dev.gyre.stream.rows.OutlinedSection;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one key group in a host's {@link RowStorage}, for all operators of a stage.
 *
 * <p>A reserved range holds the {@linkplain OutlinedSection outline} of each operator, and a directory of the ranges that have
 * rows. The outlines alone do not name all of those: a table that has become empty is in no outline, although its deletions may
 * not have been written back. A restore therefore deletes the listed ranges that no table claims.
 */
final class GroupRows implements RowStore {
    private static final long RESERVED_RANGE = -1;

    /** The key of the directory. That of an outline is its operator's name, which is never empty. */
    private static final byte[] DIRECTORY = {};

    private final RowStorage storage;
    private final int group;

    /** The ranges that may have rows. */
    private final TreeSet<Long> used = new TreeSet<>();

    /** The restored ranges that no table has claimed yet. */
    private final TreeSet<Long> unclaimed = new TreeSet<>();

    private final boolean wasStored;
    private long lastRange;
    private boolean isDirectoryStale;

    /** Continues with what the storage has of a key group. */
    GroupRows(RowStorage storage, int group) {
        this.storage = storage;
        this.group = group;
        var directory = storage.get(group, RESERVED_RANGE, DIRECTORY);
        wasStored = directory != null;
        if (directory != null) {
            var in = new BytesIn(directory, "the directory of key group " + group);
            lastRange = in.readVarint();
            while (in.remaining() > 0) {
                used.add(in.readVarint());
            }
            unclaimed.addAll(used);
        }
    }

    /** Returns the restored outline of an operator. Call this before {@link #endRestore}. */
    Optional<OutlinedSection> outline(String operator) {
        return Optional.ofNullable(wasStored ? storage.get(group, RESERVED_RANGE, operator.getBytes(UTF_8)) : null)
                .map(OutlinedSection::fromBytes);
    }

    /** Keeps restored ranges. */
    void claim(Set<Long> ranges) {
        ranges.forEach(unclaimed::remove);
    }

    /** Deletes the restored outlines, and the rows that have been converted, dropped or moved to the heap. */
    void endRestore() {
        if (wasStored) {
            unclaimed.forEach(range -> delete(range, Long.MAX_VALUE));
            unclaimed.clear();
            storage.clear(group, RESERVED_RANGE);
            isDirectoryStale = !used.isEmpty();
        }
    }

    void putOutline(String operator, OutlinedSection outline) {
        storage.put(group, RESERVED_RANGE, operator.getBytes(UTF_8), outline.toBytes());
        isDirectoryStale = true; // the outline may name a new range that has no rows yet
    }

    void removeOutline(String operator) {
        storage.remove(group, RESERVED_RANGE, operator.getBytes(UTF_8));
    }

    /** Stores the directory if it has changed. Call this last before the host takes a snapshot. */
    void saveDirectory() {
        if (isDirectoryStale) {
            var out = new BytesOut();
            out.writeVarint(lastRange);
            used.forEach(out::writeVarint);
            storage.put(group, RESERVED_RANGE, DIRECTORY, out.toBytes());
            isDirectoryStale = false;
        }
    }

    @Override
    public long newRange() {
        return ++lastRange;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        return storage.get(group, RowStore.rangeOf(key), withoutRange(key));
    }

    private static byte[] withoutRange(byte[] key) {
        return Arrays.copyOfRange(key, RANGE_BYTES, key.length);
    }

    /** Returns a batch that writes at once. The host's snapshots are taken on the same thread, so none sees a part of it. */
    @Override
    public Batch newBatch() {
        return new Batch() {
            private long bytes;

            @Override
            public void set(byte[] key, byte @Nullable [] value) {
                long range = RowStore.rangeOf(key);
                if (value == null) {
                    storage.remove(group, range, withoutRange(key));
                } else {
                    isDirectoryStale |= used.add(range);
                    storage.put(group, range, withoutRange(key), value);
                }
                bytes += key.length + (value == null ? 0 : value.length);
            }

            @Override
            public long commit() {
                return bytes;
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public Scan scan(long range) {
        return new Scan() {
            // Opened late, because it may read ahead, and a group may have thousands of ranges.
            private RowStorage.@Nullable Cursor cursor;

            @Override
            public boolean next(BiPredicate<byte[], byte[]> visitor) {
                if (!used.contains(range)) {
                    return false;
                }
                var rows = cursor == null ? storage.scan(group, range) : cursor;
                cursor = rows;
                for (var row = rows.next(); row != null; row = rows.next()) {
                    var key = ByteBuffer.allocate(RANGE_BYTES + row.getKey().length)
                            .putLong(range)
                            .put(row.getKey());
                    if (!visitor.test(key.array(), row.getValue())) {
                        return true;
                    }
                }
                return false;
            }
        };
    }

    @Override
    public void delete(long range, long rows) {
        if (used.remove(range)) {
            isDirectoryStale = true;
            if (rows > 0) {
                storage.clear(group, range);
            }
        }
    }
}
