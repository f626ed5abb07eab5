package dev.gyre.core.simulation;

import java.util.Locale;

/** Phrases that the reports of simulations share. */
final class Wording {
    private static final double NANOS_PER_SECOND = 1e9;

    private Wording() {}

    /** Returns a number with a noun, such as "1 node" or "3 nodes". */
    static String count(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    /** Returns a virtual time to the microsecond. */
    static String time(long nanos) {
        return String.format(Locale.ROOT, "%.6f s", nanos / NANOS_PER_SECOND);
    }

    /** Returns a row of a story: a virtual time in a column of fixed width, and a text. */
    static String row(long nanos, String text) {
        return String.format(Locale.ROOT, "%9.3f s  %s", nanos / NANOS_PER_SECOND, text);
    }

    /** Returns {@code text}, cut to {@code max} characters with an ellipsis if it is longer. */
    static String abridged(String text, int max) {
        return text.length() <= max ? text : text.substring(0, max - 1) + "…";
    }
}
