package dev.gyre.raft;

import dev.gyre.raft.core.Answer;
import dev.gyre.raft.core.Output;

/**
 * Nagle's algorithm for a node that leads many busy groups: each keeps one batch in flight, and gathers the next
 * meanwhile. A turn of such a node has about one proposal per group, so batching by turns gains nothing, and every
 * entry would pay for its own messages and writes. While few groups are busy, nothing waits.
 */
final class ProposalFlushGate {
    /** So many proposals share the cost of a batch well enough to go at once. */
    private static final int ENOUGH = 256;

    private final GroupMultiplexer part;

    /** The last entry of the batches in flight; 0 if there are none. */
    private long inFlightIndex;

    ProposalFlushGate(GroupMultiplexer part) {
        this.part = part;
    }

    /** Returns whether so many queued proposals are to be handed on now. */
    boolean isDue(int queued) {
        return queued > 0 && (inFlightIndex == 0 || queued >= ENOUGH || !part.hasManyBusyGroups());
    }

    /** Follows what a step of the core has appended and committed. */
    void stepped(Output<?> output) {
        if (output.answer().orElse(null) instanceof Answer.Accepted(long term, long first, long last)) {
            setInFlight(last);
        }
        if (!output.committed().isEmpty() && output.committed().getLast().index() >= inFlightIndex) {
            setInFlight(0);
        }
    }

    /** What is in flight may never be committed now. */
    void leadershipChanged() {
        setInFlight(0);
    }

    private void setInFlight(long index) {
        part.addBusyGroups(Long.signum(index) - Long.signum(inFlightIndex));
        inFlightIndex = index;
    }
}
