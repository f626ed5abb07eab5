package dev.gyre.bench.stateful.flink;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.flink.api.common.functions.ReduceFunction;
import org.apache.flink.api.java.functions.KeySelector;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.api.watermark.Watermark;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;

/**
 * Reduces the records of a key and a slice of time before an exchange, as Gyre does for tumbling windows. It emits a
 * slice when the watermark ends it, and all slices before a checkpoint, so that it has no state.
 *
 * @param <K> the key type
 * @param <T> the record type
 */
@SuppressWarnings("serial") // its maps are empty when Flink serializes it
final class Combiner<K, T> extends AbstractStreamOperator<T> implements OneInputStreamOperator<T, T> {
    private final long sliceMillis;
    private final KeySelector<T, K> key;
    private final ReduceFunction<T> reduce;

    /** The records by the last millisecond of their slice, and by key. */
    private final Map<Long, Map<K, T>> slices = new HashMap<>();

    Combiner(Duration slice, KeySelector<T, K> key, ReduceFunction<T> reduce) {
        sliceMillis = slice.toMillis();
        this.key = key;
        this.reduce = reduce;
    }

    @Override
    public void processElement(StreamRecord<T> element) throws Exception {
        long last = (element.getTimestamp() / sliceMillis + 1) * sliceMillis - 1;
        var slice = slices.computeIfAbsent(last, absent -> new HashMap<>());
        var record = element.getValue();
        var recordKey = key.getKey(record);
        var known = slice.get(recordKey);
        slice.put(recordKey, known == null ? record : reduce.reduce(known, record));
    }

    @Override
    public void processWatermark(Watermark watermark) throws Exception {
        emitUpTo(watermark.getTimestamp());
        super.processWatermark(watermark);
    }

    @Override
    public void prepareSnapshotPreBarrier(long checkpoint) {
        emitUpTo(Long.MAX_VALUE);
    }

    private void emitUpTo(long millis) {
        slices.forEach((last, slice) -> {
            if (last <= millis) {
                slice.values().forEach(record -> output.collect(new StreamRecord<>(record, last)));
            }
        });
        slices.keySet().removeIf(last -> last <= millis);
    }
}
