package dev.gyre.stream.disk;

import dev.gyre.stream.rows.RowCursor;
import dev.gyre.stream.state.KeyLoader;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A store of rows, whose keys and values are bytes. The key of each row begins with the number of a {@linkplain #newRange
 * range}. All methods block, and throw {@link dev.gyre.core.StorageException} if the storage fails.
 */
public interface RowStore extends RowCursor.Source {
    /** Writes that take effect at the latest in {@link #commit}. */
    interface Batch extends AutoCloseable {
        /** Sets the value of a row, or deletes the row if {@code value} is null. Neither array may be changed afterwards. */
        void set(byte[] key, byte @Nullable [] value);

        /** Writes what has been set, and returns the size of all that this batch has written. */
        long commit();

        @Override
        void close();
    }

    /**
     * A pass over a range, which holds no native resource between its calls. It visits each row that exists throughout the pass
     * exactly once. It may or may not see what is written meanwhile.
     */
    interface Scan {
        /** Visits the keys and values of further rows until the visitor returns false. Returns false if the pass is complete. */
        boolean next(BiPredicate<byte[], byte[]> visitor);
    }

    /** Returns the number of a range that has no rows. It is never 0. */
    long newRange();

    /** Returns the value of a row, or null if there is none. */
    byte @Nullable [] get(byte[] key);

    Batch newBatch();

    /** Begins a pass over a range. */
    Scan scan(long range);

    /** Deletes all rows of a range that is not used any more, of which there are about {@code rows}. It has none if that is 0. */
    void delete(long range, long rows);

    /** Returns an empty loader for the tables in this store, if it reads many rows faster together than one by one. */
    default Optional<KeyLoader> newKeyLoader() {
        return Optional.empty();
    }

    /** Visits the key and the value of each row of a range. */
    default void scan(long range, BiConsumer<byte[], byte[]> visitor) {
        scan(range).next((key, value) -> {
            visitor.accept(key, value);
            return true;
        });
    }

    @Override
    default RowCursor open(long range, OptionalLong expected) {
        return new RangeCursor(scan(range), expected);
    }

    /** Moves the rows of a range, of which there are about {@code rows}, to a new one in another store, and returns that. */
    default long move(long range, long rows, RowStore target) {
        long moved = target.newRange();
        if (rows > 0) {
            try (var batch = target.newBatch()) {
                scan(
                        range,
                        (key, value) ->
                                batch.set(ByteBuffer.wrap(key).putLong(moved).array(), value));
                batch.commit();
            }
            delete(range, rows);
        }
        return moved;
    }

    /** Returns the range of a row's key. */
    static long rangeOf(byte[] key) {
        return ByteBuffer.wrap(key).getLong();
    }
}
