package dev.gyre.bench;

import java.io.Serializable;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/** What was measured in a window of time. */
public interface MeasuredInterval extends Serializable {
    /** Processors that other processes kept busy. */
    double others();

    /** Whether others were so busy that the window says little. */
    default boolean isNoisy() {
        return others() > OtherProcesses.NOISY;
    }

    /** The length of a window of so many seconds. */
    static Duration length(double seconds) {
        return Duration.ofMillis(Math.round(seconds * 1000));
    }

    /** The windows that count, in an order: the quiet ones; all, if none was quiet. The median is in the middle. */
    static <W extends MeasuredInterval> List<W> counted(List<W> windows, Comparator<W> order) {
        var quiet = windows.stream().filter(window -> !window.isNoisy()).toList();
        return (quiet.isEmpty() ? windows : quiet).stream().sorted(order).toList();
    }
}
