package dev.gyre.raft.core;

import dev.gyre.core.Internal;
import java.util.List;

/**
 * Internal: the state from which a {@link RaftCore} starts. It is the content of the node's storage, or the initial
 * state of a new node.
 *
 * @param hardState the term and vote
 * @param snapshot the latest snapshot, or {@link Snapshot#initial} if there is none
 * @param entries the consecutive entries after the snapshot
 * @param <E> the type of the replicated values
 * @hidden
 */
@Internal
public record PersistedState<E>(HardState hardState, Snapshot snapshot, List<Entry<E>> entries) {
    /**
     * Validates the state, and copies the entries.
     *
     * @throws IllegalArgumentException if the entries do not follow the snapshot, or the log has a later term than the
     *     hard state
     */
    public PersistedState {
        entries = List.copyOf(entries);
        long index = snapshot.last().index();
        long term = snapshot.last().term();
        for (var entry : entries) {
            index++;
            if (entry.index() != index || entry.term() < term) {
                throw new IllegalArgumentException(
                        "stored log: " + entry.index() + "@" + entry.term() + " was found where entry " + index
                                + " of term " + term + " or later is expected: storage lost or repeated a part of it");
            }
            term = entry.term();
        }
        if (term > hardState.term()) {
            throw new IllegalArgumentException("stored log: its last entry is of term " + term
                    + ", and the stored term is " + hardState.term() + ": storage lost the hard state");
        }
    }

    /** Returns the initial state of a founding member of a group. All founders must be given the same membership. */
    public static <E> PersistedState<E> bootstrap(Membership membership) {
        return new PersistedState<>(HardState.INITIAL, Snapshot.initial(membership), List.of());
    }

    /** Returns the initial state of a node that waits for the leader of an existing group to add it. */
    public static <E> PersistedState<E> joining() {
        return bootstrap(Membership.NONE);
    }
}
