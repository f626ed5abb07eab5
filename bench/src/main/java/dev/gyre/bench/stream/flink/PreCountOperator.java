package dev.gyre.bench.stream.flink;

import dev.gyre.bench.stream.PrimitiveKeySumTable;
import java.util.TreeMap;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.api.watermark.Watermark;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.jspecify.annotations.Nullable;

/**
 * The first stage of a tumbling count, which runs before the exchange as in Gyre and Jet. It counts the records of one
 * source by key, and emits the counts of a window when the watermark ends it.
 */
final class PreCountOperator extends AbstractStreamOperator<ReusableKeyValueEvent>
        implements OneInputStreamOperator<ReusableKeyValueEvent, ReusableKeyValueEvent> {
    private static final long serialVersionUID = 1;

    private final long lengthMillis;

    /** The counts by the last millisecond of their window. */
    private final TreeMap<Long, PrimitiveKeySumTable> windows = new TreeMap<>();

    private transient @Nullable PrimitiveKeySumTable latest;
    private long latestLast;

    PreCountOperator(long lengthMillis) {
        this.lengthMillis = lengthMillis;
    }

    @Override
    public void processElement(StreamRecord<ReusableKeyValueEvent> element) {
        long millis = element.getTimestamp();
        if (latest == null || millis > latestLast || millis <= latestLast - lengthMillis) {
            latestLast = (millis / lengthMillis + 1) * lengthMillis - 1;
            latest = windows.computeIfAbsent(latestLast, last -> new PrimitiveKeySumTable());
        }
        latest.add(element.getValue().key, 1);
    }

    @Override
    public void processWatermark(Watermark watermark) throws Exception {
        var partial = new StreamRecord<>(new ReusableKeyValueEvent());
        var ended = windows.headMap(watermark.getTimestamp(), true);
        ended.forEach((last, counts) -> counts.forEach((key, count) -> {
            partial.getValue().key = key;
            partial.getValue().value = count;
            partial.setTimestamp(last);
            output.collect(partial);
        }));
        ended.clear();
        latest = null;
        super.processWatermark(watermark);
    }
}
