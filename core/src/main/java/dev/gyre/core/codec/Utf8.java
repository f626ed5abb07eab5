package dev.gyre.core.codec;

import java.nio.charset.StandardCharsets;

/**
 * The rule for text that leaves a job as UTF-8. That encoding has no form for an unpaired surrogate, which is what remains
 * of an emoji that was cut in two. The JDK, and the libraries that rely on it, write a question mark instead, and so make distinct
 * strings equal. JSON escapes such a character, and all other formats refuse it.
 */
public final class Utf8 {
    private Utf8() {}

    /**
     * Returns the bytes of {@code text}.
     *
     * @throws IllegalArgumentException if it has an unpaired surrogate
     */
    public static byte[] encode(String text) {
        return requireEncodable(text).getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Returns {@code text}.
     *
     * @throws IllegalArgumentException if it has an unpaired surrogate
     */
    public static String requireEncodable(String text) {
        int at = indexOfUnpaired(text, 0);
        if (at >= 0) {
            throw new IllegalArgumentException("the text has the unpaired surrogate " + escape(text.charAt(at))
                    + " at index " + at + ", which UTF-8 cannot hold. Cut strings only between code points, or"
                    + " replace the character");
        }
        return text;
    }

    /** Returns JSON with the same meaning, in which each unpaired surrogate is escaped. */
    public static String encodableJson(String json) {
        int at = indexOfUnpaired(json, 0);
        if (at < 0) {
            return json;
        }
        var escaped = new StringBuilder();
        int copied = 0;
        for (; at >= 0; at = indexOfUnpaired(json, copied)) {
            escaped.append(json, copied, at).append(escape(json.charAt(at)));
            copied = at + 1;
        }
        return escaped.append(json, copied, json.length()).toString();
    }

    private static int indexOfUnpaired(String text, int from) {
        for (int at = from; at < text.length(); at++) {
            if (Character.isSurrogate(text.charAt(at)) && !isPair(text, at) && !isPair(text, at - 1)) {
                return at;
            }
        }
        return -1;
    }

    private static boolean isPair(String text, int at) {
        return at >= 0 && at + 1 < text.length() && Character.isSurrogatePair(text.charAt(at), text.charAt(at + 1));
    }

    private static String escape(char surrogate) {
        return "\\u%04X".formatted((int) surrogate);
    }
}
