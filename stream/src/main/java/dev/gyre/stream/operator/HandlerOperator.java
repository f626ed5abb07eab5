package dev.gyre.stream.operator;

import dev.gyre.stream.api.Handler;
import dev.gyre.stream.api.Output;
import java.util.function.Supplier;

/**
 * The operator for {@code Stream.handle}: it passes records, watermarks and batch ends to this worker's
 * {@link Handler}.
 */
public final class HandlerOperator extends Operator implements Output<Object> {
    private final Handler<Object, Object> handler;
    private Object key = NO_KEY;
    private int hash;
    private long time = NO_TIME;
    private long lastWatermark = NO_TIME;
    private long emitted;

    public HandlerOperator(Supplier<Handler<Object, Object>> factory, Operator next) {
        super(next);
        this.handler = factory.get();
    }

    @Override
    public void record(Object recordKey, int recordHash, Object value, long recordTime) {
        key = recordKey;
        hash = recordHash;
        time = recordTime;
        try {
            handler.record(value, recordTime, this);
        } catch (Exception | Error e) {
            throw RecordFailure.of(this, value, e);
        }
    }

    @Override
    public void watermark(long watermark) {
        if (watermark > lastWatermark) { // after a rescale, a source's watermark may go back
            lastWatermark = watermark;
            time = watermark;
            handler.epoch(watermark, this);
        }
        next.watermark(watermark);
    }

    @Override
    public void endBatch() {
        handler.pause(this);
        next.endBatch();
    }

    @Override
    public void emit(Object value) {
        emitted++;
        next.record(key, hash, value, time);
    }

    @Override
    public void emit(Object value, long ownTime) {
        emitted++;
        next.record(key, hash, value, ownTime);
    }

    @Override
    public long recordsOut(long recordsIn) {
        return emitted;
    }
}
