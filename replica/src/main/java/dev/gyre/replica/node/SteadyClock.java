package dev.gyre.replica.node;

import dev.gyre.core.NodeContext;
import java.time.Duration;

/**
 * A clock that follows the node's monotonic one, but only in small steps: a gap between two readings counts for at most
 * {@link #MAX_STEP}. A clock that jumps therefore cannot end a lease that its holder still relies on, and neither can a
 * pause of the leader during which the holder was unable to renew it. The groups of a node share one.
 */
final class SteadyClock {
    private static final Duration MAX_STEP = Duration.ofMillis(100);

    private final NodeContext<?, Runnable> node;
    private long nanos;
    private long readAtNanos;

    SteadyClock(NodeContext<?, Runnable> node) {
        this.node = node;
        readAtNanos = node.nowNanos();
        node.timers().every(MAX_STEP.dividedBy(2), this::nowNanos);
    }

    long nowNanos() {
        long now = node.nowNanos();
        nanos += Math.min(now - readAtNanos, MAX_STEP.toNanos());
        readAtNanos = now;
        return nanos;
    }
}
