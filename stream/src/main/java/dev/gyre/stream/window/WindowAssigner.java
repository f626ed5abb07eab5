package dev.gyre.stream.window;

import dev.gyre.stream.api.Spans;
import dev.gyre.stream.api.Windows;
import java.time.Duration;

/** The rule that maps a timestamp to aligned windows. */
public sealed interface WindowAssigner {
    /** Selects the open windows of {@code time} in {@code group}. */
    void select(AlignedWindowState group, long time);

    /** Returns whether the range from {@code start} to {@code last} inclusive is one of the windows. */
    boolean isWindow(long start, long last);

    /** Tumbling or sliding windows of a fixed size. */
    record Fixed(Windows.Aligned windows) implements WindowAssigner {
        @Override
        public void select(AlignedWindowState group, long time) {
            group.select(time, windows);
        }

        @Override
        public boolean isWindow(long start, long last) {
            boolean isClamped = start == Long.MIN_VALUE || last == Long.MAX_VALUE;
            return isClamped || (last - start == windows.size() - 1 && start % windows.slide() == 0);
        }

        @Override
        public String toString() {
            return Duration.ofNanos(windows.size()) + " every " + Duration.ofNanos(windows.slide());
        }
    }

    /** Consecutive windows whose bounds come from a {@link Spans}. */
    record OfSpans(Spans spans) implements WindowAssigner {
        @Override
        public void select(AlignedWindowState group, long time) {
            group.select(time, spans);
        }

        @Override
        public boolean isWindow(long start, long last) {
            return spans.start(last) == start && spans.end(last) - 1 == last;
        }

        @Override
        public String toString() {
            return spans.snapshotIdentity();
        }
    }
}
