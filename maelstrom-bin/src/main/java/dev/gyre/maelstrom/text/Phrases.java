package dev.gyre.maelstrom.text;

import java.util.Locale;

/** Pieces of messages, the same in every locale. */
public final class Phrases {
    private static final double NANOS_PER_SECOND = 1e9;

    private Phrases() {}

    /** The text, or so many characters of it and an ellipsis behind them. */
    public static String abridged(String text, int keptChars) {
        return text.length() <= keptChars ? text : text.substring(0, keptChars) + "…";
    }

    /** The text, or its beginning and an ellipsis, in no more than so many characters: for places of a fixed width. */
    public static String fitted(String text, int maxChars) {
        return text.length() <= maxChars ? text : text.substring(0, maxChars - 1) + "…";
    }

    /** A count and what is counted, which takes an s unless the count is one. */
    public static String count(int count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    /** A time in seconds, such as {@code 1.500 s}. */
    public static String seconds(long nanos, int decimals) {
        return String.format(Locale.ROOT, "%." + decimals + "f s", nanos / NANOS_PER_SECOND);
    }
}
