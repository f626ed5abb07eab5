package dev.gyre.stream.worker;

import dev.gyre.core.InvariantViolation;
import java.util.Collection;
import java.util.TreeSet;

/**
 * When the next portion of a rescale begins, and how many key groups it has: all workers are to be through with the last one; and how long they worked at handing it over tells whether it was too
 * large.
 */
final class MigrationPortionSizer {
    /** A portion that takes no more work than this may be doubled: its groups have no output for a small multiple of it. */
    private static final long LITTLE_NANOS = 1_500_000;

    /** One that takes more was too large. */
    private static final long MUCH_NANOS = 4_000_000;

    /** No rescale has many more portions than this: each costs a round trip. */
    private static final int MAX_PORTIONS = 512;

    private final TreeSet<Integer> awaited = new TreeSet<>();
    private final int least;
    private int groups = 1;
    private long workNanos;

    /** @param size how many groups move in all */
    MigrationPortionSizer(int size) {
        least = Math.ceilDiv(size, MAX_PORTIONS);
    }

    /** A portion begins. */
    void begin(Collection<Integer> workers) {
        awaited.addAll(workers);
        workNanos = 0;
    }

    /**
     * A worker is through with the portion.
     *
     * @param itsWorkNanos how long it has worked at what it had to hand over
     */
    void migrated(int worker, long itsWorkNanos) {
        if (!awaited.remove(worker)) {
            throw new InvariantViolation("worker " + worker + " is through with a portion, and awaited are " + awaited);
        }
        workNanos = Math.max(workNanos, itsWorkNanos);
    }

    /** Whether the next portion may begin. */
    boolean isThrough() {
        return awaited.isEmpty();
    }

    /** About how many groups the next portion is to have. */
    int next() {
        if (workNanos < LITTLE_NANOS) {
            groups *= 2;
        } else if (workNanos > MUCH_NANOS) {
            groups /= 2;
        }
        groups = Math.max(groups, least);
        return groups;
    }
}
