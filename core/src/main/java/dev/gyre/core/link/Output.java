package dev.gyre.core.link;

import dev.gyre.core.Internal;
import java.util.List;

/**
 * The actions that the caller of {@link Links#step} must perform, in the order of the components. A host that sends
 * frames as messages, without connections, ignores {@code connects} and {@code disconnects}.
 *
 * @param <P> the payload type
 * @param connects the connections to open
 * @param frames the frames to send, in order; frames for a connection that is still being opened must be queued
 * @param disconnects the connections to close
 * @param events the notifications to handle
 * @hidden
 */
@Internal
public record Output<P>(
        List<Connect> connects, List<Outgoing<P>> frames, List<Disconnect> disconnects, List<LinkEvent> events) {
    /**
     * A connection to open. If that fails, the host must report {@link Input.Cut}.
     *
     * @param peer the node to connect to
     * @param address its address from the {@link AddressBook}
     * @param generation the number that identifies this connection
     * @hidden
     */
    @Internal
    public record Connect(String peer, String address, long generation) {}

    /**
     * A frame to send. It goes on this node's connection to the peer if {@link LinkFrame#isToReceiver} is true, and
     * otherwise on the connection that the peer opened.
     *
     * @param to the peer
     * @param frame the frame to encode and transmit
     * @hidden
     */
    @Internal
    public record Outgoing<P>(String to, LinkFrame<P> frame) {}

    /**
     * A connection to close after its pending frames have been written.
     *
     * @param peer the other end
     * @param isOwn whether this node opened the connection
     * @param generation the number that identifies the connection
     * @param reason a description for logs
     * @hidden
     */
    @Internal
    public record Disconnect(String peer, boolean isOwn, long generation, String reason) {}
}
