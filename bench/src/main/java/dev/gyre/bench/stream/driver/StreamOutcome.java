package dev.gyre.bench.stream.driver;

import dev.gyre.bench.MeasuredInterval;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Optional;

/** What a {@link StreamProcess} has found; or several, one after another. */
final class StreamOutcome {
    private final List<StreamIntervalStats> windows = new ArrayList<>();
    private String fault = "";
    private boolean isChecked;
    private long results;

    /** All of one contender and workload: their windows, and the first fault of any. */
    static StreamOutcome of(List<StreamOutcome> runs) {
        var all = new StreamOutcome();
        all.isChecked = true;
        for (var run : runs) {
            all.windows.addAll(run.windows);
            all.results += run.results;
            if (!run.fault().isEmpty()) {
                all.fail(run.fault());
            }
        }
        return all;
    }

    /** Takes in a result. */
    void add(Object result) {
        switch (result) {
            case StreamIntervalStats window -> windows.add(window);
            case StreamProcess.Right(long records) -> {
                isChecked = true;
                results = records;
            }
            default -> fail("FAILED: " + result);
        }
    }

    /** Remembers the first fault. */
    void fail(String message) {
        fault = fault.isEmpty() ? message : fault;
    }

    /** What makes the row worthless, or nothing. */
    String fault() {
        if (!fault.isEmpty()) {
            return fault;
        }
        return isChecked && !windows.isEmpty() ? "" : "FAILED: it ended before it was measured and checked";
    }

    /** How many records came out, or had an effect, from the beginning to the end; all of them right. */
    long results() {
        return results;
    }

    /** The median window, by latency if there is one, and by rate. There must be one. */
    StreamIntervalStats window() {
        var sorted = sorted();
        return sorted.get(sorted.size() / 2);
    }

    /** The least and the highest rate of those of which {@link #window} is the median, if there are several. */
    Optional<DoubleSummaryStatistics> rates() {
        var sorted = sorted();
        return sorted.size() == 1
                ? Optional.empty()
                : Optional.of(
                        sorted.stream().mapToDouble(StreamIntervalStats::rate).summaryStatistics());
    }

    /** The rate of each window, in the order of time. */
    List<Double> series() {
        return windows.stream().map(StreamIntervalStats::rate).toList();
    }

    private List<StreamIntervalStats> sorted() {
        return MeasuredInterval.counted(
                windows,
                Comparator.comparingDouble(StreamIntervalStats::p99Millis)
                        .thenComparingDouble(StreamIntervalStats::rate));
    }
}
