package dev.gyre.workloads.text;

import java.util.Locale;

/** Formats parts of messages, independently of the locale. */
public final class Phrases {
    private static final double NANOS_PER_SECOND = 1e9;

    private Phrases() {}

    /** Truncates text to {@code keptChars} characters, followed by an ellipsis if anything was removed. */
    public static String abridged(String text, int keptChars) {
        return text.length() <= keptChars ? text : text.substring(0, keptChars) + "…";
    }

    /** Truncates text to {@code maxChars} characters including the ellipsis, for places with a fixed width. */
    public static String fitted(String text, int maxChars) {
        return text.length() <= maxChars ? text : text.substring(0, maxChars - 1) + "…";
    }

    /** Formats a count followed by a noun, adding an s unless the count is 1. */
    public static String count(int count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    /** Returns text as one word of a shell command, in quotes if necessary. */
    public static String quoted(String text) {
        return text.matches("[A-Za-z0-9_./:=@%+,-]*") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    /** Formats a time in seconds, such as {@code 1.500 s}. */
    public static String seconds(long nanos, int decimals) {
        return String.format(Locale.ROOT, "%." + decimals + "f s", nanos / NANOS_PER_SECOND);
    }
}
