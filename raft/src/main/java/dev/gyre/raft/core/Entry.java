package dev.gyre.raft.core;

import dev.gyre.core.Internal;

/**
 * Internal: an entry of the Raft log. The log, writes, messages and the state machine all share the same object, so its
 * value must not change.
 *
 * @param <E> the type of the application's values, which the core does not interpret
 * @hidden
 */
@Internal
public sealed interface Entry<E> {
    /** The bytes that an entry counts in addition to its value, so that limits in bytes also bound empty entries. */
    int OVERHEAD_BYTES = 32;

    /** Returns the index of this entry in the log, starting at 1. */
    long index();

    /** Returns the term of the leader that created this entry, starting at 1. */
    long term();

    /** Returns the size in bytes with which this entry counts against the {@link Limits}. */
    default long countedBytes() {
        return OVERHEAD_BYTES;
    }

    /**
     * An entry that carries a value of the application.
     *
     * @param index the index in the log
     * @param term the term in which it was created
     * @param value the proposed value
     * @param sizeBytes the size of the value, as the host measures it
     * @hidden
     */
    @Internal
    record Data<E>(long index, long term, E value, int sizeBytes) implements Entry<E> {
        @Override
        public long countedBytes() {
            return OVERHEAD_BYTES + (long) sizeBytes;
        }
    }

    /**
     * An empty entry. A new leader appends one in order to commit the entries of earlier terms (thesis §3.6.2, §6.4).
     *
     * @param index the index in the log
     * @param term the term in which it was created
     * @hidden
     */
    @Internal
    record NoOp<E>(long index, long term) implements Entry<E> {}

    /**
     * An entry that changes the membership. It takes effect on a node as soon as it is appended there, before it is
     * committed (thesis §4.1).
     *
     * @param index the index in the log
     * @param term the term in which it was created
     * @param membership the members from this entry on
     * @hidden
     */
    @Internal
    record Configuration<E>(long index, long term, Membership membership) implements Entry<E> {}
}
