package dev.gyre.bench.bugs.isr;

import dev.gyre.bench.bugs.support.PlantedBug;

/** Further bugs of {@link IsrNode}, which are held out. */
public enum IsrExtraBug implements PlantedBug.Extra<IsrBug> {
    /**
     * A leader compares a follower's log only with the offset at which the follower's last epoch ends, even if it has
     * no entry of that epoch. The first leader's last entry reaches only the third replica. The second leader appends a
     * write at that offset, and the third replica is elected before it has truncated. The second leader keeps its
     * write, and acknowledges it when the high watermark passes. Later reads miss it.
     *
     * <p>Source: KAFKA-6361 and KIP-279, fixed by apache/kafka#4882.
     */
    UNKNOWN_EPOCH_MATCHES
}
