package dev.gyre.stream.api;

/**
 * A function that processes the records of a keyed stream with any number of states and event-time timers for each key,
 * like Flink's {@code KeyedProcessFunction}. See {@code docs/process.md} for a guide.
 *
 * @param <K> the type of the keys
 * @param <T> the type of the input records
 * @param <O> the type of the output records
 */
public interface ProcessFunction<K, T, O> extends KeyedProcess<K, O> {
    /**
     * Processes a record.
     *
     * @param record the record, which must not be modified
     */
    void onRecord(T record, ProcessContext<K, O> context);
}
