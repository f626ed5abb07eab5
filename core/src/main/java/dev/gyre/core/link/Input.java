package dev.gyre.core.link;

import dev.gyre.core.Internal;

/**
 * An input to {@link Links#step}.
 *
 * @param <P> the payload type
 * @hidden
 */
@Internal
public sealed interface Input<P> {
    /**
     * The arrival of a frame.
     *
     * @param from the sender, as established by the host or by the {@code Hello} of the connection
     * @param frame the decoded frame
     * @hidden
     */
    @Internal
    record Received<P>(String from, LinkFrame<P> frame) implements Input<P> {}

    /**
     * The loss of a connection that this node opened, or the failure to open it.
     *
     * @param peer the other end of the connection
     * @param generation the generation from {@link Output.Connect}; a report about an older connection is ignored
     * @param reason a description for logs
     * @hidden
     */
    @Internal
    record Cut<P>(String peer, long generation, String reason) implements Input<P> {}

    /**
     * A prompt to process timeouts and to collect pending output. See {@link Links#nextDeadlineNanos}.
     *
     * @hidden
     */
    @Internal
    record Tick<P>() implements Input<P> {}
}
