package dev.gyre.stream.state;

import org.jspecify.annotations.Nullable;

/**
 * The operations that change an {@link OrderedStore}. A store also describes its contents and its changes as a sequence
 * of these, so the same interface serves to write a snapshot, to restore one, and to copy a store.
 *
 * <p>All operations apply to the {@linkplain #select selected} key. A column is an index into the store's
 * {@link StoreLayout}, and must be of the shape that the operation is for. Removing what is absent has no effect.
 */
public interface StoreUpdates {
    /**
     * Selects the key to which the following operations apply.
     *
     * @param hash the key's {@link dev.gyre.stream.exchange.KeyHash}
     */
    void select(Object key, int hash);

    /** Sets the value of a value column. */
    void set(int column, Object value);

    /** Sets an entry of a map column. */
    void put(int column, Object sortKey, Object value);

    /** Removes an entry of a map column. */
    void remove(int column, Object sortKey);

    /** Removes the value of a value column, or all entries of a map column. */
    void clear(int column);

    /**
     * Adds a timer to a timer or queue column. A timer is identified by its key, time and tag. In a timer column, adding
     * an existing timer has no effect. In a queue column the caller never does that.
     *
     * @param value the payload, which is null in a timer column and not null in a queue column
     */
    void addTimer(int column, long time, long tag, @Nullable Object value);

    /**
     * Removes a timer. In a queue column this happens only while a snapshot is restored, to the timers that were
     * {@linkplain OrderedStore#pollTimer polled}.
     */
    void removeTimer(int column, long time, long tag);
}
