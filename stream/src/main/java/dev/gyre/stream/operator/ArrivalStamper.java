package dev.gyre.stream.operator;

import dev.gyre.stream.time.StreamReport;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The operator that stamps the records of a source with their worker's {@link ArrivalClock}, and derives watermarks from
 * that clock. The clock is read once per batch, and the records of a batch are a nanosecond apart.
 *
 * <p><b>No record is late.</b> The stream is never idle, even at a worker without partitions, so the watermark downstream
 * is at most that of this operator, which is below all its later timestamps. The exceptions are a restart, a worker that
 * joins, and one that gets a partition after its final watermark. In each case the worker first raises its clock to
 * those of all others.
 *
 * <p>Watermarks end just before the multiples of the interval, as windows do. A window whose size is such a multiple
 * therefore fires without delay.
 */
public final class ArrivalStamper extends Operator implements Timekeeper {
    private final long intervalNanos;
    private @Nullable ArrivalClock clock;
    private long lastWatermark = NO_TIME;
    private long wakeAtNanos = Long.MIN_VALUE;

    /** Creates an operator that emits a watermark every {@code intervalNanos}. */
    public ArrivalStamper(long intervalNanos, Operator next) {
        super(next);
        this.intervalNanos = intervalNanos;
    }

    /** Sets the worker's clock, before any record is processed. */
    public void setClock(ArrivalClock workerClock) {
        clock = workerClock;
    }

    private ArrivalClock clock() {
        return Objects.requireNonNull(clock, "assignArrivalTime needs the clock of a worker: run it in a job");
    }

    @Override
    public void record(Object key, int hash, Object value, long oldTime) {
        next.record(key, hash, value, clock().stamp());
    }

    @Override
    public void partitionEvent(PartitionEvent event) {
        if (event instanceof PartitionEvent.BatchStart) {
            clock().advance();
        } else if (event instanceof PartitionEvent.Restart) {
            lastWatermark = NO_TIME;
            wakeAtNanos = Long.MIN_VALUE;
        }
        next.partitionEvent(event);
    }

    /**
     * Emits a watermark if one is due, and returns whether it did.
     *
     * @param nowNanos the time by the worker's monotonic clock
     */
    public boolean tick(long nowNanos) {
        if (nowNanos < wakeAtNanos) {
            return false;
        }
        clock().advance();
        long begun = Math.floorDiv(clock().time(), intervalNanos) * intervalNanos;
        wakeAtNanos = nowNanos + clock().nanosUntil(begun + intervalNanos);
        if (begun - 1 <= lastWatermark) {
            return false;
        }
        lastWatermark = begun - 1;
        next.watermark(lastWatermark);
        return true;
    }

    /** Returns when, by the worker's monotonic clock, the next {@link #tick} is due. */
    public long wakeAt() {
        return wakeAtNanos;
    }

    /** Drops upstream watermarks, which this operator replaces, except for the final one. */
    @Override
    public void watermark(long time) {
        if (time == Long.MAX_VALUE) {
            lastWatermark = time;
            next.watermark(time);
        }
    }

    @Override
    public void idle() {}

    @Override
    public StreamReport report(long nowNanos) {
        return StreamReport.activeAt(lastWatermark);
    }

    /** Returns none, because the watermarks downstream are those of this operator's timestamps. */
    @Override
    public long highestDownstream() {
        return NO_TIME;
    }

    @Override
    public long currentWatermark(long inputWatermark) {
        return lastWatermark;
    }
}
