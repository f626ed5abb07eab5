package dev.gyre.stream.testing;

import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The speed at which each partition of a simulated job is read. Computation takes no virtual time, so without a limit a
 * job would complete before the first fault.
 *
 * @param sizes the number of records in each partition that is slowed down, by the names of source and partition
 */
record InputPace(SortedMap<String, Long> sizes) {
    /** The time over which a partition's records are spread, which is most of the time in which faults occur. */
    private static final Duration SPAN = Duration.ofSeconds(8);

    /** Gives each snapshot several portions, and keeps a large input from needing more steps. */
    private static final int PORTIONS_MAX = 50;

    InputPace {
        sizes = Collections.unmodifiableSortedMap(new TreeMap<>(sizes));
    }

    static InputPace unlimited() {
        return new InputPace(new TreeMap<>());
    }

    /** Returns the number of records to read at a time. */
    long portion(String partition) {
        var size = sizes.get(partition);
        return size == null ? Long.MAX_VALUE : Math.ceilDiv(size, PORTIONS_MAX);
    }

    /** Returns the pause after a portion. */
    Duration pause(String partition) {
        var size = sizes.get(partition);
        return size == null ? Duration.ZERO : SPAN.dividedBy(Math.ceilDiv(size, portion(partition)));
    }
}
