package dev.gyre.net.metrics;

import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The distribution of one kind of duration since the node started. A Micrometer timer knows only what was recorded
 * after its registry was created, and the node creates none until it is scraped. Thread-safe.
 */
final class DurationHistogram {
    /** The inclusive upper bounds of all buckets but the last: from an fsync on a fast disk to a client's timeout. */
    static final List<Long> BOUNDS_MICROS = List.of(
            100L,
            250L,
            500L,
            1_000L,
            2_500L,
            5_000L,
            10_000L,
            25_000L,
            50_000L,
            100_000L,
            250_000L,
            500_000L,
            1_000_000L,
            2_500_000L,
            5_000_000L,
            10_000_000L);

    private static final long[] BOUNDS_NANOS =
            BOUNDS_MICROS.stream().mapToLong(micros -> micros * 1000).toArray();

    /** A registry that exports the buckets themselves, and so needs no timer. */
    interface Exporter {
        /** Adds a histogram; {@code name} has the prefix {@code gyre_} but no unit. */
        void export(String name, String help, Tags tags, DurationHistogram histogram);

        /** Removes a histogram that was added with these arguments. */
        void withdraw(String name, Tags tags);
    }

    private final AtomicLongArray counts = new AtomicLongArray(BOUNDS_NANOS.length + 1);
    private final AtomicLong totalNanos = new AtomicLong();
    private final List<Timer> timers = new CopyOnWriteArrayList<>();

    void record(long nanos) {
        long duration = Math.max(0, nanos);
        int found = Arrays.binarySearch(BOUNDS_NANOS, duration);
        counts.incrementAndGet(found < 0 ? -found - 1 : found);
        totalNanos.addAndGet(duration);
        for (int i = 0; i < timers.size(); i++) {
            timers.get(i).record(duration, TimeUnit.NANOSECONDS);
        }
    }

    /** Also records later durations in a timer. */
    void copyTo(Timer timer) {
        if (!timers.contains(timer)) {
            timers.add(timer);
        }
    }

    /** Returns the count of each bucket alone; the last bucket has no upper bound. */
    long[] counts() {
        var copy = new long[counts.length()];
        Arrays.setAll(copy, counts::get);
        return copy;
    }

    double totalSeconds() {
        return totalNanos.get() / 1e9;
    }
}
