package dev.gyre.stream.node;

import dev.gyre.raft.core.Timing;
import java.util.Optional;
import java.util.function.LongSupplier;

/** The leader of the job's Raft group as this node knows it, and whether it has been missing for longer than an election. */
final class LeaderWatch {
    /** An election may have to be repeated after a split vote. */
    private static final int ELECTION_TIMEOUTS = 2;

    private final LongSupplier clock;
    private final long patienceNanos;
    private Optional<String> leader = Optional.empty();
    private long lostNanos;

    LeaderWatch(LongSupplier clock, Timing timing) {
        this.clock = clock;
        this.patienceNanos = ELECTION_TIMEOUTS * timing.electionTimeoutMaxNanos();
        this.lostNanos = clock.getAsLong() - patienceNanos;
    }

    void changed(Optional<String> next) {
        if (leader.isPresent()) {
            lostNanos = clock.getAsLong();
        }
        leader = next;
    }

    /** Returns false if this node has been without a leader for so long that it cannot be in touch with a majority. */
    boolean hasQuorum() {
        return leader.isPresent() || clock.getAsLong() - lostNanos < patienceNanos;
    }
}
