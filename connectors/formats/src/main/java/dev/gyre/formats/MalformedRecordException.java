package dev.gyre.formats;

import org.jspecify.annotations.Nullable;

/**
 * The reason why a row of a CSV file or a line of JSON is not a valid record. The handler of {@link
 * dev.gyre.stream.Job.Flow#onError(java.util.function.Consumer)} receives it together with the text and its origin. The
 * message names the column or field, the value, and the option that would accept it, if there is one.
 *
 * <p>It has no stack trace, because it describes the input and not the program.
 */
public final class MalformedRecordException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** A longer value is abbreviated in messages, so that the reason stays readable. */
    private static final int MAX_QUOTED_CHARS = 80;

    private final String reason;

    MalformedRecordException(String reason) {
        this(reason, null);
    }

    MalformedRecordException(String reason, @Nullable Throwable cause) {
        super(reason, cause, false, false);
        this.reason = reason;
    }

    /** Returns an exception for a value, with a {@code problem} such as "is not a number". */
    static MalformedRecordException ofValue(String value, String problem) {
        return new MalformedRecordException(quote(value) + " " + problem);
    }

    /** Returns {@code text} for a message: in quotes, abbreviated, and with visible control characters. */
    static String quote(String text) {
        var quoted = new StringBuilder("\"");
        text.codePoints().limit(MAX_QUOTED_CHARS).forEach(c -> {
            if (Character.isISOControl(c)) {
                quoted.append(c == '\n' ? "\\n" : c == '\t' ? "\\t" : "\\u%04x".formatted(c));
            } else {
                quoted.appendCodePoint(c);
            }
        });
        return quoted + (text.codePointCount(0, text.length()) > MAX_QUOTED_CHARS ? "…\"" : "\"");
    }

    @Override
    public String getMessage() {
        return reason;
    }
}
