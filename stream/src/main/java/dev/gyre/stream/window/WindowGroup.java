package dev.gyre.stream.window;

import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.state.GroupStates;
import java.util.List;

/**
 * The base class for the windows of one key group, which decides when a window has fired and when it is closed.
 *
 * <p><b>A closed window stays closed.</b> Its accumulators are gone, so a result for it would cover only the newest
 * records. The group therefore stores the lateness that is in effect. If the job resumes with a higher one, it takes
 * effect gradually: no window closes until the watermark has advanced by the difference. A lower one takes effect at
 * once.
 *
 * <p>After the watermark, the group is written as {@link #LAYOUT}, the lateness in effect, and the entries. Stored
 * formats before 9 have only the entries, and are read as if the lateness had not changed.
 */
abstract class WindowGroup extends EventTimeOperator.TimedGroup {
    /** Marks the current layout. It is negative to differ from the number of entries, with which the old one begins. */
    private static final long LAYOUT = -1;

    private final long allowedLateness;
    /** The lateness in effect, which is at most {@link #allowedLateness}. */
    private long lateness;

    WindowGroup(long watermark, long allowedLateness) {
        super(watermark);
        this.allowedLateness = allowedLateness;
        this.lateness = allowedLateness;
    }

    @Override
    final void raiseWatermark(long time) {
        if (lateness < allowedLateness) {
            long advance = time - watermark; // negative if it overflows
            boolean isCaughtUp = watermark == Operator.NO_TIME || advance < 0 || advance >= allowedLateness - lateness;
            lateness = isCaughtUp ? allowedLateness : lateness + advance;
        }
        super.raiseWatermark(time);
    }

    @Override
    void catchUp(EventTimeOperator.TimedGroup other) {
        super.catchUp(other);
        lateness = Math.min(lateness, ((WindowGroup) other).lateness);
    }

    /** Returns whether the watermark has reached a window whose last nanosecond is {@code last}. */
    final boolean hasEnded(long last) {
        return watermark != Operator.NO_TIME && last <= watermark;
    }

    /** Returns whether a window whose last nanosecond is {@code last} takes no more records. */
    final boolean isClosed(long last) {
        return hasEnded(EventTime.plus(last, lateness));
    }

    /** Returns the last nanosecond of the latest window that is closed, or {@link Operator#NO_TIME}. */
    final long closedThrough() {
        return EventTime.minus(watermark, lateness);
    }

    @Override
    final List<Long> settings() {
        return List.of(LAYOUT, lateness);
    }

    @Override
    void readContent(ValueReader in) {
        long first = GroupStates.readLong(in);
        if (first == LAYOUT) {
            lateness = Math.min(GroupStates.readLong(in), allowedLateness);
            super.readContent(in);
        } else {
            for (long i = 0; i < first; i++) {
                readOldEntry(in);
            }
        }
    }

    /** Reads and adds an entry in the layout of the stored formats before 9. */
    void readOldEntry(ValueReader in) {
        readEntry(in);
    }
}
