package dev.gyre.stream.state;

import dev.gyre.stream.codec.ValueReader;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The state that a process function, or another operator with timers, keeps for one key group. For each key it has a few numbered columns, each a single
 * value or a map in the order of {@link SortKeys}. Other columns hold the timers of all keys in order of time. No
 * operation needs more than one entry in memory.
 *
 * <p><b>Access.</b> A key is {@linkplain #select selected} first, and stays selected until any store of the operator selects
 * another. A value that is read may be the stored object or a copy; a caller that changes one must put
 * it back. Keys and sort keys are never modified.
 *
 * <p><b>Snapshots.</b> A store is written as a {@link StoreSection}, and restored by applying its sections to an empty store.
 *
 * <p><b>Migration.</b> Within a process, a rescale hands the store object to the thread of its new owner. Between
 * processes, the store is written and read as for a full snapshot.
 */
public interface OrderedStore extends StoreUpdates, GroupState {
    /** The number of dependent reads of a lookup that can be {@linkplain #prefetch prefetched}. */
    int PREFETCH_DEPTHS = 4;

    /** A timer, or a record that waits for its time. */
    interface Timer {
        Object key();

        int hash();

        long time();

        long tag();

        @Nullable Object value();
    }

    /** Returns the columns. */
    StoreLayout layout();

    /**
     * Reads the memory that the lookup of a key with this hash is likely to need at one depth, after the lower ones.
     *
     * @return a meaningless number, which the caller must store so that the compiler does not remove the reads
     */
    default long prefetch(int hash, int depth) {
        return 0;
    }

    /** Returns whether a value that has been put stays that very object until the next key is selected, and is stored as it is then. */
    default boolean keepsObjects() {
        return false;
    }

    /** Returns the selected key's value in a value column, or null if it has none. */
    @Nullable Object get(int column);

    /** Returns the value of an entry in the selected key's map, or null if there is none. */
    @Nullable Object get(int column, Object sortKey);

    /** Returns the number of entries in the selected key's map. A store may have to count them. */
    long size(int column);

    /**
     * Returns the nearest entry of the selected key's map in one direction, or null if there is none. Callers iterate by
     * passing the previous result's key, so that case should be fast. Later changes do not affect the result.
     *
     * @param from where to start, or null for the first entry in that direction
     * @param isInclusive whether the entry at {@code from} itself qualifies
     */
    Map.@Nullable Entry<Object, Object> seek(
            int column, @Nullable Object from, boolean isAscending, boolean isInclusive);

    /**
     * Returns the first timer of a timer or queue column, or null if it has none. Timers are ordered by time. Those of one
     * time and key are consecutive and ordered by tag. The order of keys is unspecified but deterministic. This method is
     * called for every key group at every watermark, and must be cheap if nothing has changed.
     */
    @Nullable Timer firstTimer(int column);

    /** Returns the {@linkplain #firstTimer first timer} of a column if it is due at {@code time}, and otherwise null. */
    default @Nullable Timer firstDue(int column, long time) {
        var first = firstTimer(column);
        return first != null && first.time() <= time ? first : null;
    }

    /** Removes the timer that {@link #firstTimer} has just returned. The selected key stays the same. */
    void pollTimer(int column);

    /**
     * Passes each key that has a value or a map entry to {@code action}, with its hash. The action may select that key and
     * change its state and timers.
     */
    default void forEachKey(ObjIntConsumer<Object> action) {
        scanKeys().next(Integer.MAX_VALUE, action);
    }

    /** Begins to visit the same keys as {@link #forEachKey}. */
    KeyScan scanKeys();

    /** Describes the contents as the updates that would build them in an empty store. */
    void copyTo(StoreUpdates target);

    /** Applies a section with a whole store or with changes. */
    default void readFrom(ValueReader in) {
        StoreSection.read(GroupStates.readLong(in), in, layout(), this);
    }

    /** Returns the number of values and map entries. */
    long valueCount();

    /** Returns the number of keys that have a value or a map entry. */
    long keyCount();

    /** Returns the number of timers in a column, which is 0 for a value or map column. */
    long timerCount(int column);

    /** Returns the number of values, map entries and timers. */
    @Override
    default long entryCount() {
        long count = valueCount();
        for (int column = layout().columns().size() - 1; column >= 0; column--) {
            count += timerCount(column);
        }
        return count;
    }
}
