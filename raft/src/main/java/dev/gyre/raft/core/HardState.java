package dev.gyre.raft.core;

import dev.gyre.core.Internal;

/**
 * Internal: the current term and vote of a node. They must be durable before the node sends any message that depends on
 * them ("persistent state" in thesis figure 3.1).
 *
 * @param term the latest term that the node has seen
 * @param votedFor the id of the candidate that received its vote in that term, or {@link #NO_VOTE}
 * @hidden
 */
@Internal
public record HardState(long term, String votedFor) {
    /** The value of {@link #votedFor} if the node has not voted in the current term. */
    public static final String NO_VOTE = "";

    /** The state of a new node: term 0 and no vote. */
    public static final HardState INITIAL = new HardState(0, NO_VOTE);

    /**
     * Validates the state.
     *
     * @throws IllegalArgumentException if the term is negative
     */
    public HardState {
        if (term < 0) {
            throw new IllegalArgumentException("term " + term + " is negative");
        }
    }
}
