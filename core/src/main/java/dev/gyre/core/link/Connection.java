package dev.gyre.core.link;

import dev.gyre.core.Internal;

/**
 * The identity of a connection, which every frame carries so that frames of old connections can be ignored.
 *
 * @param senderIncarnation the incarnation of the node that sends items; at least 1
 * @param receiverIncarnation the incarnation of the node that receives items, or 0 in a {@code Hello} if it is not
 *     known yet
 * @param generation the number of this connection among those that the sender's incarnation has made to the peer,
 *     starting at 1
 * @hidden
 */
@Internal
public record Connection(long senderIncarnation, long receiverIncarnation, long generation) {
    /**
     * Creates a connection identity.
     *
     * @throws IllegalArgumentException if a component is out of range
     */
    public Connection {
        if (senderIncarnation < 1 || receiverIncarnation < 0 || generation < 1) {
            throw new IllegalArgumentException(
                    "the sender incarnation, receiver incarnation and generation must be at least 1, 0 and 1, but were "
                            + senderIncarnation + ", " + receiverIncarnation + " and " + generation);
        }
    }
}
