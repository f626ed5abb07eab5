package dev.gyre.stream.control;

import dev.gyre.core.Internal;
import dev.gyre.core.Problem;
import java.util.Optional;

/**
 * Internal. A check of the entries that a coordinator is about to propose, for decisions that must first be recorded
 * outside the log. Its methods are called on the leader, again and again until an entry has passed.
 *
 * @hidden
 */
@Internal
public interface EntryGate {
    /** The gate that lets everything pass. */
    EntryGate OPEN = new EntryGate() {};

    /**
     * Returns the savepoint that a job which has never run adopts now, if any.
     *
     * @param named the savepoint that the program names
     */
    default Optional<Savepoint> origin(Optional<Savepoint> named) {
        return named;
    }

    /** Returns {@code entry} if it may be proposed, another entry that must precede it, or empty if it has to wait. */
    default Optional<ControlEntry> admit(ControlEntry entry) {
        return Optional.of(entry);
    }

    /** Returns why entries are waiting, if that is worth a notice in the job's status. */
    default Optional<String> notice() {
        return Optional.empty();
    }

    /**
     * Returns the {@link #notice} with its code.
     *
     * @since 0.4.0
     */
    default Optional<Problem> finding() {
        return notice().map(Problem::unclassified);
    }
}
