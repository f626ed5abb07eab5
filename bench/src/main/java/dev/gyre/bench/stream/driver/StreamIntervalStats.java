package dev.gyre.bench.stream.driver;

import dev.gyre.bench.IntervalStats;

/**
 * What was measured in one window of time.
 *
 * @param rate records a second
 * @param p50Millis median latency
 * @param p99Millis the 99th percentile of it
 * @param snapshots how many have completed
 * @param snapshotMillis how long they took in the mean
 * @param own processors that the contender kept busy
 * @param others processors that other processes kept busy
 */
record StreamIntervalStats(
        double rate,
        double p50Millis,
        double p99Millis,
        long snapshots,
        double snapshotMillis,
        double own,
        double others)
        implements IntervalStats {
    /** Records for each second of a processor: less disturbed by others than the rate is. */
    double ratePerProcessor() {
        return rate / own;
    }
}
