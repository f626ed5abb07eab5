package dev.gyre.stream.table;

import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.api.Spans;
import dev.gyre.stream.api.Windows;
import java.util.List;

/** The rule by which {@link TriggeredWindows} assigns records to windows. A window is identified by its start. */
@FunctionalInterface
public interface WindowLayout {
    /** Returns the windows of a record, which may include closed ones. For sessions it is the record's own session. */
    List<TimeRange> windowsOf(long time);

    /** Returns whether windows that overlap are merged. */
    default boolean merges() {
        return false;
    }

    /** Returns the layout of tumbling, sliding or session windows. */
    static WindowLayout of(Windows windows) {
        return switch (windows) {
            case Windows.Aligned aligned -> time -> TimeRange.windowsOf(time, aligned);
            case Windows.Session(long gap) -> new Sessions(gap);
        };
    }

    /** Returns the layout of the windows of {@code spans}. */
    static WindowLayout of(Spans spans) {
        return time -> List.of(new TimeRange(spans.start(time), spans.end(time) - 1));
    }

    /** The layout of sessions that end {@code gap} nanoseconds after their last record. */
    record Sessions(long gap) implements WindowLayout {
        @Override
        public List<TimeRange> windowsOf(long time) {
            return List.of(new TimeRange(time, EventTime.plus(time, gap - 1)));
        }

        @Override
        public boolean merges() {
            return true;
        }
    }
}
