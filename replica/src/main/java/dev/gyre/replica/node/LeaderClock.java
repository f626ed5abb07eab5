package dev.gyre.replica.node;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Timer;
import java.time.Duration;

/**
 * The replicated time as a leader continues it. It follows the node's monotonic clock, but only in small steps: a gap
 * between two readings counts for at most {@link #MAX_STEP}. A clock that jumps therefore cannot end a lease that its
 * holder still relies on, and neither can a pause of the leader during which the holder was unable to renew it.
 */
final class LeaderClock {
    private static final Duration MAX_STEP = Duration.ofMillis(100);

    private final NodeContext<?, Runnable> node;
    private final Timer pulse;
    private long timeNanos;
    private long readAtNanos;

    /** @param timeNanos the time of the last entry of the earlier leaders */
    LeaderClock(NodeContext<?, Runnable> node, long timeNanos) {
        this.node = node;
        this.timeNanos = timeNanos;
        readAtNanos = node.nowNanos();
        pulse = node.timers().every(MAX_STEP.dividedBy(2), this::timeNanos);
    }

    long timeNanos() {
        long now = node.nowNanos();
        timeNanos += Math.min(now - readAtNanos, MAX_STEP.toNanos());
        readAtNanos = now;
        return timeNanos;
    }

    void stop() {
        pulse.cancel();
    }
}
