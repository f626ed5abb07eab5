package dev.gyre.stream.table;

import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.api.Spans;
import dev.gyre.stream.api.Windows;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The rule by which {@link TriggeredWindows} assigns records to windows. A window is identified by its start. */
@FunctionalInterface
public interface WindowLayout {
    /**
     * Returns the windows of a record, which may include closed ones.
     *
     * @param newest supplies the key's open window with the latest start
     */
    List<TimeRange> windowsOf(long time, boolean isLate, Supplier<Optional<TimeRange>> newest);

    /** Returns the layout of tumbling, sliding or session windows. */
    static WindowLayout of(Windows windows) {
        return switch (windows) {
            case Windows.Aligned aligned -> (time, isLate, newest) -> TimeRange.windowsOf(time, aligned);
            case Windows.Session(long gap) -> (time, isLate, newest) -> session(time, gap, isLate, newest.get());
        };
    }

    /** Returns the layout of the windows of {@code spans}. */
    static WindowLayout of(Spans spans) {
        return (time, isLate, newest) -> List.of(new TimeRange(spans.start(time), spans.end(time) - 1));
    }

    /**
     * Extends the open session or starts one. In time order, sessions never merge and their starts never move. A late
     * record could cause either, so it counts only within the open session.
     */
    private static List<TimeRange> session(long time, long gap, boolean isLate, Optional<TimeRange> open) {
        long last = EventTime.plus(time, gap - 1);
        if (open.isPresent() && open.get().contains(time)) {
            return List.of(new TimeRange(open.get().start(), Math.max(open.get().last(), last)));
        }
        return isLate ? List.of() : List.of(new TimeRange(time, last));
    }
}
