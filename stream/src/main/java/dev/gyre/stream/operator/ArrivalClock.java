package dev.gyre.stream.operator;

import java.util.function.LongSupplier;

/**
 * The time by which a worker stamps records: the node's wall clock, made to increase strictly.
 *
 * <p>The time can be ahead of the wall clock, because that was set back, or because the worker {@linkplain #raiseTo
 * continues} from one whose clock was ahead. It then advances at half speed until the wall clock has caught up. If it stood
 * still no window would close meanwhile, and at full speed the error would last for ever.
 */
public final class ArrivalClock {
    private static final int SLOWDOWN = 2;

    private final LongSupplier wallClock;
    private long lastReading = Long.MAX_VALUE;
    private long time = Operator.NO_TIME;

    /** Creates a clock that follows {@code wallClock}, which returns nanoseconds since 1970. */
    public ArrivalClock(LongSupplier wallClock) {
        this.wallClock = wallClock;
    }

    /** Returns a time that no timestamp or watermark so far exceeds, or {@link Operator#NO_TIME} if there was none. */
    public long time() {
        return time;
    }

    /** Makes all later timestamps greater than {@code reached}, the {@link #time} of another worker or an earlier run. */
    public void raiseTo(long reached) {
        time = Math.max(time, reached);
    }

    /** Reads the wall clock. */
    void advance() {
        long reading = wallClock.getAsLong();
        long elapsed = reading > lastReading ? reading - lastReading : 0;
        lastReading = reading;
        time = Math.max(reading, time + elapsed / SLOWDOWN);
    }

    /** Returns the next timestamp, without reading the wall clock. */
    long stamp() {
        return ++time;
    }

    /** Returns how long after the last {@link #advance} this clock reaches the time {@code later}. */
    long nanosUntil(long later) {
        return Math.min(later - lastReading, (later - time) * SLOWDOWN);
    }
}
