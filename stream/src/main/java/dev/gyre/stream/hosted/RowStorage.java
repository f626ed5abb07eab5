package dev.gyre.stream.hosted;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The host's storage for the rows of keyed state on disk. Each key group has numbered ranges of rows, which the host includes in
 * its snapshots and moves with the group. No array is changed after it has been passed in either direction.
 */
public interface RowStorage {
    /**
     * A pass over a range, in any order. It returns each row that exists throughout the pass exactly once, and none that has been
     * deleted. It need not be closed.
     */
    @FunctionalInterface
    interface Cursor {
        /** Returns the key and the value of the next row, or null if there is none. */
        Map.@Nullable Entry<byte[], byte[]> next();
    }

    /** Returns the value of a row, or null if there is none. */
    byte @Nullable [] get(int group, long range, byte[] key);

    /** Sets the value of a row. */
    void put(int group, long range, byte[] key, byte[] value);

    /** Deletes a row, if it exists. */
    void remove(int group, long range, byte[] key);

    /** Begins a pass over a range. */
    Cursor scan(int group, long range);

    /** Deletes all rows of a range. */
    void clear(int group, long range);
}
