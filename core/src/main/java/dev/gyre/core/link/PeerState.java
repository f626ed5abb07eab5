package dev.gyre.core.link;

import dev.gyre.core.Internal;

/**
 * The state of the links to and from one peer at one moment.
 *
 * @param sending the state of the outgoing link
 * @param peerIncarnation the peer's incarnation as known to the outgoing link, or 0 if it is unknown
 * @param generation the number of the latest outgoing connection, or 0 if there was none
 * @param retainedBytes the size of the items that were sent but not acknowledged
 * @param isHeard whether a frame has arrived on the incoming link within {@link LinkSettings#silenceNanos}
 * @param queuedBytes the size of the received items that have not been consumed, including out-of-order ones
 * @hidden
 */
@Internal
public record PeerState(
        Sending sending, long peerIncarnation, long generation, long retainedBytes, boolean isHeard, long queuedBytes) {
    /**
     * The state of an outgoing link.
     *
     * @hidden
     */
    @Internal
    public enum Sending {
        /** The link has not been used, or has been closed. */
        IDLE,
        /** {@code Hello} has been sent and not yet answered. */
        CONNECTING,
        /** The connection is established. */
        UP,
        /** The last connection failed, and the link is waiting to retry. */
        WAITING,
        /** The link has been failing for so long that it refuses sends. It keeps trying to connect. */
        DOWN
    }
}
