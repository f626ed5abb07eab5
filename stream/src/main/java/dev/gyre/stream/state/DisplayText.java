package dev.gyre.stream.state;

import dev.gyre.core.log.LogText;

/**
 * Formats user values for logs and error messages: on one line, with limited length, and even if {@code toString}
 * throws.
 */
public final class DisplayText {
    /** The default length limit. A key or a record may be a whole document. */
    private static final int MAX_CHARACTERS = 200;

    private DisplayText() {}

    /** Formats {@code value} with the default length limit. */
    public static String of(Object value) {
        return of(value, MAX_CHARACTERS);
    }

    /**
     * Formats {@code value}, escaping control characters. Longer text is cut at {@code maxCharacters} and gets an
     * ellipsis.
     */
    public static String of(Object value, int maxCharacters) {
        String text;
        try {
            text = String.valueOf(value);
        } catch (Exception | StackOverflowError e) {
            return "a " + value.getClass().getSimpleName() + " whose toString() throws "
                    + e.getClass().getName();
        }
        return LogText.abridge(text, maxCharacters);
    }
}
