package dev.gyre.core.explain;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Something that a node did during a step.
 *
 * @param text a description, or the type of the message
 * @param stack the innermost calls in the user's code, or an empty list if they are unknown
 * @param message the message, if the effect is a send
 * @param madeAt the lines that made the payload of the message, unless they are unknown or next to a line of the stack
 */
record Effect(
        Kind kind,
        String text,
        List<SourceLine> stack,
        @Nullable Transmission message,
        List<SourceLine> madeAt) {
    enum Kind {
        SEND,
        WRITE,
        SYNC,
        TIMER,
        SIGNAL,
        /** A call of an embedded Raft group, or a command for a replica. */
        CALL,
        /** A query of a replica. */
        QUERY,
        /** An event with which Gyre runs the application's code: a command, the outcome of a request, or a notification. */
        CALLBACK,
        LOG,
        FAILURE
    }

    Effect(Kind kind, String text, List<SourceLine> stack) {
        this(kind, text, stack, null, List.of());
    }

    /** Returns the sending of a message whose payload was made at {@code origin}, which is empty if that is not known. */
    static Effect ofSend(Transmission message, List<SourceLine> origin, List<SourceLine> stack) {
        boolean isEvident = !origin.isEmpty() && stack.stream().anyMatch(origin.getFirst()::isAtOrJustAbove);
        return new Effect(Kind.SEND, message.type, stack, message, isEvident ? List.of() : origin);
    }

    /** Describes the effect with its values. */
    String content() {
        return message == null ? text : message.content();
    }

    /** Describes the effect without its values. */
    String type() {
        return switch (kind) {
            case SEND -> text;
            case CALL, QUERY, CALLBACK -> Text.withoutValues(text);
            case SIGNAL -> text.split("\\(", 2)[0];
            case WRITE, SYNC, TIMER, LOG, FAILURE -> kind.name();
        };
    }
}
