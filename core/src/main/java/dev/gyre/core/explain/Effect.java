package dev.gyre.core.explain;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Something that a node did during a step.
 *
 * @param text a description, or the type of the message
 * @param stack the innermost calls in the user's code, or an empty list if they are unknown
 * @param message the message, if the effect is a send
 */
record Effect(
        Kind kind,
        String text,
        List<SourceLine> stack,
        @Nullable Transmission message) {
    enum Kind {
        SEND,
        WRITE,
        SYNC,
        TIMER,
        SIGNAL,
        /** A call of an embedded Raft group. */
        CALL,
        LOG,
        FAILURE
    }

    /** Describes the effect without its values. */
    String type() {
        return switch (kind) {
            case SEND, CALL -> text;
            case SIGNAL -> text.split("\\(", 2)[0];
            case WRITE, SYNC, TIMER, LOG, FAILURE -> kind.name();
        };
    }
}
