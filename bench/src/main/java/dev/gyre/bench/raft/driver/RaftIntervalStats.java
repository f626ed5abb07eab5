package dev.gyre.bench.raft.driver;

import dev.gyre.bench.IntervalStats;
import org.HdrHistogram.AbstractHistogram;

/**
 * What was measured in one window of time.
 *
 * @param rate operations committed a second
 * @param p50Micros median of the time from submitting an operation to its completion
 * @param p99Micros the 99th percentile of it
 * @param failed operations that failed, or of which nobody knows
 * @param others processors that other processes kept busy
 */
record RaftIntervalStats(double rate, double p50Micros, double p99Micros, long failed, double others)
        implements IntervalStats {
    /** Takes the percentiles from latencies in nanoseconds. */
    RaftIntervalStats(double rate, AbstractHistogram nanos, long failed, double others) {
        this(rate, nanos.getValueAtPercentile(50) / 1e3, nanos.getValueAtPercentile(99) / 1e3, failed, others);
    }
}
