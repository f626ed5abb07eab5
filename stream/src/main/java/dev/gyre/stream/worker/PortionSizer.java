package dev.gyre.stream.worker;

import dev.gyre.core.InvariantViolation;
import java.util.Collection;
import java.util.OptionalLong;
import java.util.TreeSet;

/**
 * The pacing of a rescale, at the worker that leads it. The next portion begins when all workers have finished the
 * current one. Its size is doubled or halved according to the longest time that a worker spent handing over state.
 * Where a portion waits long for the network anyway, it may be as much more work.
 */
final class PortionSizer {
    /** Below this hand-over time, the portion size is doubled. Its groups pause for a small multiple of this time. */
    private static final long GROW_BELOW_NANOS = 1_500_000;

    /** Above this hand-over time, the portion size is halved. */
    private static final long SHRINK_ABOVE_NANOS = 4_000_000;

    /** The approximate limit on the portions of one rescale, each of which costs a round trip. */
    private static final int MAX_PORTIONS = 512;

    /** The wait of a portion up to which those times apply. They grow in proportion to a longer one. */
    private static final long LOCAL_WAIT_NANOS = 10_000_000;

    /** Limits that growth, and so the memory of a portion. */
    private static final int MAX_SCALE = 16;

    private final TreeSet<Integer> awaited = new TreeSet<>();
    private final int minGroups;
    private int groups = 1;
    private long workNanos;
    private OptionalLong beganNanos = OptionalLong.empty();
    private long shortestWaitNanos = Long.MAX_VALUE;

    /** Creates a sizer for a rescale that moves {@code size} key groups. */
    PortionSizer(int size) {
        minGroups = Math.ceilDiv(size, MAX_PORTIONS);
    }

    /** Begins a portion, which all of {@code workers} have to finish. */
    void begin(Collection<Integer> workers) {
        awaited.addAll(workers);
        workNanos = 0;
    }

    /**
     * Records that a worker has finished the portion.
     *
     * @param handOverNanos the time that it spent handing over state
     */
    void migrated(int worker, long handOverNanos) {
        if (!awaited.remove(worker)) {
            throw new InvariantViolation(
                    "worker " + worker + " finished a portion, but the awaited workers are " + awaited);
        }
        workNanos = Math.max(workNanos, handOverNanos);
    }

    /** Returns whether all workers have finished the current portion. */
    boolean isPortionDone() {
        return awaited.isEmpty();
    }

    /** Returns the desired number of groups for the next portion, which begins now. */
    int nextSize(long nowNanos) {
        long scale = 1;
        if (beganNanos.isPresent()) {
            shortestWaitNanos = Math.min(shortestWaitNanos, nowNanos - beganNanos.getAsLong() - workNanos);
            scale = Math.clamp(shortestWaitNanos / LOCAL_WAIT_NANOS, 1, MAX_SCALE);
        }
        beganNanos = OptionalLong.of(nowNanos);
        if (workNanos < scale * GROW_BELOW_NANOS) {
            groups *= 2;
        } else if (workNanos > scale * SHRINK_ABOVE_NANOS) {
            groups /= 2;
        }
        groups = Math.max(groups, minGroups);
        return groups;
    }
}
