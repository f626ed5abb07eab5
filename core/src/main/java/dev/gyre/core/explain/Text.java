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

    /** Returns a text without its numbers and strings, and without what it has in brackets. */
    static String withoutValues(String text) {
        var rest = new StringBuilder();
        int depth = 0;
        boolean isQuoted = false;
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (next == '"' || isQuoted) {
                isQuoted ^= next == '"';
            } else if ("([{".indexOf(next) >= 0) {
                depth++;
            } else if (")]}".indexOf(next) >= 0) {
                depth--;
            } else if (depth == 0 && !Character.isDigit(next)) {
                rest.append(next);
            }
        }
        return rest.toString();
    }

    static String abridged(CharSequence text, int max) {
        if (text.length() <= max) {
            return text.toString();
        }
        return text.subSequence(0, Character.isHighSurrogate(text.charAt(max - 2)) ? max - 2 : max - 1) + "…";
    }
}
