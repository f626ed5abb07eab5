package dev.gyre.stream.api;

import java.util.List;

/**
 * A function that processes the records of a keyed stream with any number of states and event-time timers for each key,
 * like Flink's {@code KeyedProcessFunction}. See {@code docs/reference/process.md} for a guide.
 *
 * <pre>{@code
 * static final class Total implements ProcessFunction<String, Order, Long> {
 *     private static final StateSpec<State<Long>> TOTAL = StateSpec.value("total");
 *
 *     @Override
 *     public List<StateSpec<?>> states() {
 *         return List.of(TOTAL);
 *     }
 *
 *     @Override
 *     public void onRecord(Order order, ProcessContext<String, Long> context) {
 *         State<Long> total = context.state(TOTAL);
 *         total.set(total.orElse(0L) + order.cents());
 *     }
 *
 *     @Override
 *     public void onEnd(ProcessContext<String, Long> context) {
 *         context.emit(context.state(TOTAL).orElse(0L));
 *     }
 * }
 * }</pre>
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

    /**
     * Processes all records of the current key that have the same timestamp, if the input is in time order. Override this
     * method to emit one net result for them. By default it passes each to {@link #onRecord}.
     *
     * <p>If this method throws for several records under {@code onError}, each is tried alone, and the method is called
     * again with those that pass. It may thus see a record three times, of which only the last counts.
     *
     * @param records at least one record, in the order of the tie-break; the list is valid only during this call
     */
    default void onRecords(List<T> records, ProcessContext<K, O> context) {
        for (int i = 0; i < records.size(); i++) {
            onRecord(records.get(i), context);
        }
    }
}
