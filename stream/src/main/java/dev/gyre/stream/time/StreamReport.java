package dev.gyre.stream.time;

import java.nio.LongBuffer;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/**
 * The event time of one stream at one worker. All times are watermarks, and {@link #NO_TIME} stands for none.
 *
 * @param awaited the lowest of the partitions that are not silent, or {@link #UNBOUNDED} if all are
 * @param reached the highest of all partitions that the worker has had
 * @param emitted the worker's own watermark, which is {@link #UNBOUNDED} at the end of the input
 * @param undecided the lowest of the partitions that have had no record since they were opened, and are going to become
 *     silent unless they get one; or {@link #UNBOUNDED}
 * @param activity a counter that increases with every record and whatever else ends a silence
 * @param hasSignalledIdle whether the operators downstream know of the present silence
 */
public record StreamReport(
        long awaited, long reached, long emitted, long undecided, long activity, boolean hasSignalledIdle) {
    public static final long NO_TIME = Long.MIN_VALUE;
    public static final long UNBOUNDED = Long.MAX_VALUE;

    /** The report of a worker that has not been heard from. It holds back everything. */
    static final StreamReport UNKNOWN = new StreamReport(NO_TIME, NO_TIME, NO_TIME, UNBOUNDED, 0, false);

    /** The report of a worker whose input has ended. It holds back nothing. */
    public static final StreamReport ENDED = new StreamReport(UNBOUNDED, NO_TIME, UNBOUNDED, UNBOUNDED, 0, true);

    /** Returns the report of a stream that is never silent. */
    public static StreamReport activeAt(long watermark) {
        return new StreamReport(watermark, watermark, watermark, UNBOUNDED, 0, watermark == UNBOUNDED);
    }

    /** Returns the report for the partitions of this worker and another together. */
    StreamReport and(StreamReport other) {
        return new StreamReport(
                Math.min(awaited, other.awaited),
                Math.max(reached, other.reached),
                Math.min(emitted, other.emitted),
                Math.min(undecided, other.undecided),
                activity + other.activity,
                hasSignalledIdle && other.hasSignalledIdle);
    }

    boolean isSilent() {
        return awaited == UNBOUNDED && !hasEnded();
    }

    boolean hasEnded() {
        return emitted == UNBOUNDED;
    }

    void write(LongConsumer out) {
        LongStream.of(awaited, reached, emitted, undecided, activity, hasSignalledIdle ? 1 : 0)
                .forEach(out);
    }

    static StreamReport read(LongBuffer in) {
        return new StreamReport(in.get(), in.get(), in.get(), in.get(), in.get(), in.get() != 0);
    }
}
