package dev.gyre.stream.api;

/**
 * A {@link ProcessFunction} for two keyed streams, like Flink's {@code KeyedCoProcessFunction}. The records of both
 * inputs share the states and timers of their key. The watermark is the lower of those of the inputs.
 *
 * <p>If the inputs are in time order, right records come before left records of the same time. A left record thus sees
 * what the right input says for its own time.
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
}
