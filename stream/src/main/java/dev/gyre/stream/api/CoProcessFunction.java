package dev.gyre.stream.api;

import java.util.List;

/**
 * A {@link ProcessFunction} for two keyed streams, like Flink's {@code KeyedCoProcessFunction}. The records of both
 * inputs share the states and timers of their key. The watermark is the lower of those of the inputs.
 *
 * <p>If the inputs are in time order, right records come before left records of the same time. A left record thus sees
 * what the right input says for its own time.
 *
 * <p>Each input has its own {@code onError}.
 *
 * @param <K> the type of the keys
 * @param <L> the type of the left input's records
 * @param <R> the type of the right input's records
 * @param <O> the type of the output records
 */
public interface CoProcessFunction<K, L, R, O> extends KeyedProcess<K, O> {
    /**
     * Processes a record of the left input, which is the stream on which {@code process} was called.
     *
     * @param record the record, which must not be modified
     */
    void onLeft(L record, ProcessContext<K, O> context);

    /**
     * Processes a record of the right input.
     *
     * @param record the record, which must not be modified
     */
    void onRight(R record, ProcessContext<K, O> context);

    /**
     * Processes all records of the current key that have the same timestamp, if the inputs are in time order. Override
     * this method to emit one net result for them. By default it passes the right records to {@link #onRight}, and then
     * the left ones to {@link #onLeft}. The lists are in the order of the tie-breaks, are not both empty, and are valid
     * only during this call.
     */
    default void onRecords(List<L> lefts, List<R> rights, ProcessContext<K, O> context) {
        for (int i = 0; i < rights.size(); i++) {
            onRight(rights.get(i), context);
        }
        for (int i = 0; i < lefts.size(); i++) {
            onLeft(lefts.get(i), context);
        }
    }
}
