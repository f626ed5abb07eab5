package dev.gyre.stream.table;

import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.api.Windows;
import java.util.ArrayList;
import java.util.List;

/** A range of event time, with both bounds included. */
public record TimeRange(long start, long last) {
    /** Returns the tumbling or sliding windows that contain {@code time}, clamped to the range of timestamps. */
    static List<TimeRange> windowsOf(long time, Windows.Aligned windows) {
        var ranges = new ArrayList<TimeRange>();
        long sinceLatest = Math.floorMod(time, windows.slide());
        for (long i = (windows.size() - 1 - sinceLatest) / windows.slide(); i >= 0; i--) {
            long sinceStart = sinceLatest + i * windows.slide();
            ranges.add(new TimeRange(
                    EventTime.minus(time, sinceStart), EventTime.plus(time, windows.size() - 1 - sinceStart)));
        }
        return ranges;
    }

    boolean contains(long time) {
        return start <= time && time <= last;
    }
}
