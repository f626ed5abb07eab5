package dev.gyre.bench.stream;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * An accumulator for a run's output. Each writer has its own, and this class keeps track of them all. An instance is
 * confined to one thread, except for {@link #latencies} and, after the run, {@link #result}.
 */
public final class OutputTally {
    private static final List<OutputTally> ALL = new CopyOnWriteArrayList<>();
    private static final long LONGEST_LATENCY_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final int DIGITS = 3;

    private final long[] last = new long[Feed.KEYS];
    private final boolean isPaced = Feed.workload().isPaced();
    private final Recorder latencies = new Recorder(LONGEST_LATENCY_NANOS, DIGITS);
    private final PaddedCounter records = new PaddedCounter();
    private final PaddedCounter checksum = new PaddedCounter();

    private OutputTally() {}

    /** A new one. */
    public static OutputTally open() {
        var tally = new OutputTally();
        ALL.add(tally);
        return tally;
    }

    /** The sum of a key after a record. */
    public void sum(long key, long sum) {
        records.add(1);
        last[(int) key] = sum;
    }

    /** The number of records of a key in a window. */
    public void window(long endMillis, long key, long count) {
        records.add(count);
        checksum.add(ExpectedOutput.hash(endMillis, key, count));
        if (isPaced) {
            long due = Feed.startNanos() + TimeUnit.MILLISECONDS.toNanos(endMillis);
            latencies.recordValue(Math.clamp(System.nanoTime() - due, 0, LONGEST_LATENCY_NANOS));
        }
    }

    /** A number that came through all operators. */
    public void number(long number) {
        records.add(1);
        checksum.add(number);
    }

    /** Latencies since this was asked last. */
    public static Histogram latencies() {
        var all = new Histogram(LONGEST_LATENCY_NANOS, DIGITS);
        ALL.forEach(tally -> all.add(tally.latencies.getIntervalHistogram()));
        return all;
    }

    /** What all of them have taken in. When all writers have ended. */
    public static OutputDigest result() {
        long records = 0;
        long checksum = 0;
        long[] sums = new long[Feed.KEYS];
        for (var tally : ALL) {
            records += tally.records.get();
            checksum += tally.checksum.get();
            for (int key = 0; key < Feed.KEYS; key++) {
                sums[key] = Math.max(sums[key], tally.last[key]);
            }
        }
        return new OutputDigest(records, checksum + ExpectedOutput.hashOfSums(sums));
    }
}
