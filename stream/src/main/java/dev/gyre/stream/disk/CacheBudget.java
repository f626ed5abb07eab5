package dev.gyre.stream.disk;

import java.util.HashMap;
import java.util.Map;

/**
 * The part of the heap that the caches of all key groups share. Each cache holds an allowance, and asks for another when it
 * has outgrown it. While there is room, allowances grow as they are needed, so that a few busy groups can use all of it.
 * After that they shrink to an equal share.
 *
 * <p>Only its own thread can shrink a cache, so an idle one keeps what it has. The others are still granted a minimum,
 * which may overdraw the budget by about half. This class is thread-safe.
 */
public final class CacheBudget {
    /** Few enough requests to keep this lock quiet, in steps that are small against the share of one group. */
    private static final long MIN_STEP_BYTES = 4 << 10;

    /** The minimum is calculated for at least the default number of key groups, which begin to fill one by one. */
    private static final int EXPECTED_CACHES = 1024;

    /** Filters may take one part in this many. That is enough for a key for every ten bytes of the budget. */
    private static final int FILTER_DIVISOR = 4;

    private static final int RECORDS_DIVISOR = 6;

    private final long budgetBytes;
    private final Map<Class<?>, Object> samples = new HashMap<>();
    private long filterBytes;
    private long grantedBytes;
    private int holders;

    public CacheBudget(long budgetBytes) {
        this.budgetBytes = budgetBytes;
    }

    /** Returns the heap that each operator of a worker may take, beyond the budget, for records that wait briefly. */
    long bytesForRecords() {
        return budgetBytes / RECORDS_DIVISOR;
    }

    /** Returns the new allowance of a cache that has {@code held} bytes of allowance and {@code needed} bytes of rows. */
    synchronized long exchange(long held, long needed) {
        giveBack(held);
        long wanted = needed + Math.max(MIN_STEP_BYTES, needed / 4);
        long forRows = budgetBytes - filterBytes;
        long share = forRows / (holders + 1);
        long minimum = forRows / 2 / Math.max(holders + 1, EXPECTED_CACHES);
        long free = forRows - grantedBytes;
        long granted = wanted <= free ? wanted : Math.clamp(Math.min(wanted, free), minimum, share);
        grantedBytes += granted;
        holders += granted > 0 ? 1 : 0;
        return granted;
    }

    /** Returns the one value of this class that all key groups keep to remember its type. One for each group could exceed the budget. */
    synchronized Object sampleLike(Object value) {
        return samples.computeIfAbsent(value.getClass(), type -> value);
    }

    synchronized void giveBack(long held) {
        grantedBytes -= held;
        holders -= held > 0 ? 1 : 0;
    }

    /** Takes bytes for a {@linkplain EvictedKeys filter} from the caches, and returns false if filters have no room left. */
    synchronized boolean reserveFilter(long bytes) {
        boolean fits = filterBytes + bytes <= budgetBytes / FILTER_DIVISOR;
        filterBytes += fits ? bytes : 0;
        return fits;
    }

    synchronized void releaseFilter(long bytes) {
        filterBytes -= bytes;
    }
}
