package dev.gyre.raft.core;

import dev.gyre.core.Internal;

/**
 * Internal: the result of an {@link Input.Read}.
 *
 * @hidden
 */
@Internal
public sealed interface ReadOutcome {
    /** Returns the ticket of the {@link Input.Read}. */
    long ticket();

    /**
     * The read is confirmed, and can be served once the entries of the same output have been applied.
     *
     * @param ticket the ticket of the read
     * @param index the index that the state must have applied
     * @hidden
     */
    @Internal
    record Ready(long ticket, long index) implements ReadOutcome {}

    /**
     * The read could not be confirmed. It can safely be retried, on any node.
     *
     * @param ticket the ticket of the read
     * @param reason an explanation for the client
     * @hidden
     */
    @Internal
    record Failed(long ticket, String reason) implements ReadOutcome {}
}
