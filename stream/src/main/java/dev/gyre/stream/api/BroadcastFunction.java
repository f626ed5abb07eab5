package dev.gyre.stream.api;

import java.util.List;
import java.util.Map;

/**
 * A {@link ProcessFunction} that can also read a {@link dev.gyre.stream.Broadcast}, like Flink's
 * {@code KeyedBroadcastProcessFunction}. A function without state or timers can be a lambda.
 *
 * <p>Each call receives the broadcast as an unmodifiable map, which is valid only during that call. It iterates in the
 * order of its keys, as a {@link MapState} does. Its values are shared among keys and workers, and must not be modified.
 *
 * @param <K> the type of the keys
 * @param <T> the type of the input records
 * @param <B> the type of the broadcast's keys
 * @param <V> the type of the broadcast's values
 * @param <O> the type of the output records
 */
@FunctionalInterface
public interface BroadcastFunction<K, T, B, V, O> {
    /**
     * Processes a record.
     *
     * @param broadcast the map as of the record's timestamp, if both streams have timestamps and it is not read when complete
     */
    void onRecord(T record, Map<B, V> broadcast, ProcessContext<K, O> context);

    /** Returns all keyed states that the function uses, by default none; see {@link KeyedProcess#states}. */
    default List<StateSpec<?>> states() {
        return List.of();
    }

    /**
     * Handles a timer of the current key; see {@link KeyedProcess#onTimer}.
     *
     * @param broadcast the map as of the timer's time, if both streams have timestamps
     */
    default void onTimer(long time, Map<B, V> broadcast, ProcessContext<K, O> context) {}

    /**
     * Handles the end of the input for a key that has state; see {@link KeyedProcess#onEnd}.
     *
     * @param broadcast the map with all updates so far
     */
    default void onEnd(Map<B, V> broadcast, ProcessContext<K, O> context) {}

    /** Returns whether timers fire when the input ends; see {@link KeyedProcess#firesTimersAtEnd}. */
    default boolean firesTimersAtEnd() {
        return true;
    }
}
