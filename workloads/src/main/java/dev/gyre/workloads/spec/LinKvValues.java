package dev.gyre.workloads.spec;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Chooses the values of {@code lin-kv}.
 *
 * <p>Each value is written to a key only once. If it returns after it was overwritten, or appears although its operation
 * failed, no other operation can explain that, so a node that applies a request twice is detected at the first
 * observation. A compare-and-set with a random expectation would then hardly ever succeed, so it expects either the value
 * that clients saw last or one of the latest values that were handed out.
 */
final class LinKvValues {
    /** The number of latest values from which an expectation is drawn: about as many as may be in flight. */
    private static final int RECENT = 3;

    private final Map<Long, Long> counts = new HashMap<>();
    private final Map<Long, Long> lastSeen = new HashMap<>();

    /** Returns a value that has not been written to the key: 0, 1, 2 and so on. */
    long fresh(long key) {
        return counts.merge(key, 1L, Long::sum) - 1;
    }

    /** Returns a value for a compare-and-set to expect. */
    long expected(long key, RandomGenerator random) {
        var seen = lastSeen.get(key);
        if (seen != null && random.nextBoolean()) {
            return seen;
        }
        return Math.max(0, counts.getOrDefault(key, 0L) - 1 - random.nextInt(RECENT));
    }

    /** Returns the value that clients saw last, if they have seen any. */
    Optional<Long> lastSeen(long key) {
        return Optional.ofNullable(lastSeen.get(key));
    }

    /** Notes a value that a successful operation has read or written. */
    void saw(long key, long value) {
        lastSeen.put(key, value);
    }
}
