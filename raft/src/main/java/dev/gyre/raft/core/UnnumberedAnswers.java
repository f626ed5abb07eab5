package dev.gyre.raft.core;

import java.util.ArrayDeque;

/**
 * The loss detection of a {@link SnapshotTransfer} whose answers have no ids, as in releases before 0.3.0. It matches
 * answers to probes by their order, so each lost probe delays the detection of a lost chunk by one more probe.
 * Forgetting probes sooner would make the leader resend chunks to a follower that is merely slow.
 */
final class UnnumberedAnswers {
    /** The number of duplicate acknowledgements that indicates a loss. Fewer can result from reordering. */
    private static final int REPEATED_ANSWERS = 3;

    /** If this many probes are unanswered, the oldest is taken to be lost. */
    private static final int PROBES_MAX = 4;

    /** For each unanswered probe, the number of bytes that had been sent before it. */
    private final ArrayDeque<Long> probes = new ArrayDeque<>();

    private int repeated;

    void probeSent(long sentBytes) {
        if (probes.size() == PROBES_MAX) {
            probes.removeFirst();
        }
        probes.add(sentBytes);
    }

    void progressed() {
        repeated = 0;
    }

    /** Records an answer that acknowledges nothing new, and returns whether the follower is missing a chunk. */
    boolean showsLoss(long offset, long acknowledgedBytes) {
        if (offset < acknowledgedBytes) {
            return true; // the follower has restarted the transfer
        }
        return probes.isEmpty() ? ++repeated == REPEATED_ANSWERS : offset < probes.removeFirst();
    }

    void reset() {
        repeated = 0;
        probes.clear();
    }
}
