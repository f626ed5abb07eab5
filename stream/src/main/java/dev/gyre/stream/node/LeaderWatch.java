package dev.gyre.stream.node;

import dev.gyre.raft.core.Timing;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The time since this node last heard a leader of the job's Raft group. Knowing one is not enough: a learner never
 * campaigns, so it remembers its leader even after it has been cut off or removed.
 */
final class LeaderWatch {
    /** An election may have to be repeated after a split vote. */
    private static final int ELECTION_TIMEOUTS = 2;

    private final LongSupplier clock;
    private final long patienceNanos;
    private long heardNanos;

    LeaderWatch(LongSupplier clock, Timing timing, Duration heartbeatTimeout) {
        this.clock = clock;
        this.patienceNanos = Math.max(ELECTION_TIMEOUTS * timing.electionTimeoutMaxNanos(), heartbeatTimeout.toNanos());
        this.heardNanos = clock.getAsLong() - patienceNanos;
    }

    void heard() {
        heardNanos = clock.getAsLong();
    }

    /** Returns false if this node has been without a leader for so long that it cannot be in touch with a majority. */
    boolean hasQuorum() {
        return clock.getAsLong() - heardNanos < patienceNanos;
    }
}
