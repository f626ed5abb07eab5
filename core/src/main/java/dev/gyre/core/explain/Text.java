package dev.gyre.core.explain;

import java.util.Locale;

/** Formats times and long texts for reports. */
final class Text {
    private Text() {}

    static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.3f s", nanos / 1e9);
    }

    static String duration(long nanos) {
        return nanos < 1_000_000_000 ? Math.round(nanos / 1e6) + " ms" : seconds(nanos);
    }

    static String bytes(long count) {
        return count + (count == 1 ? " byte" : " bytes");
    }

    static String abridged(CharSequence text, int max) {
        if (text.length() <= max) {
            return text.toString();
        }
        return text.subSequence(0, Character.isHighSurrogate(text.charAt(max - 2)) ? max - 2 : max - 1) + "…";
    }
}
