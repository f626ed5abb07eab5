package dev.gyre.core.link;

import dev.gyre.core.Internal;

/**
 * Thrown when bytes are not a valid frame, or a frame is not allowed at its position. The connection that delivered it
 * must be closed.
 *
 * @hidden
 */
@Internal
public final class MalformedFrame extends Exception {
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose {@code reason} says what was found and what was expected. */
    public MalformedFrame(String reason) {
        super(reason);
    }

    MalformedFrame(String reason, Exception cause) {
        super(reason + ": " + cause.getMessage(), cause);
    }
}
