package dev.gyre.core.loop;

/** Makes text that a sender controls safe to log: one line of bounded length, without terminal control sequences. */
public final class LogText {
    /** Long enough for an explanation, too short to fill a disk. */
    static final int MAX_LENGTH = 200;

    private LogText() {}

    /** Returns the beginning of {@code text}, with control and formatting characters replaced by Java escapes. */
    public static String of(String text) {
        return escape(truncate(text));
    }

    /** Returns {@code text}, or its beginning followed by its length if it is long. */
    public static String truncate(String text) {
        if (text.length() <= MAX_LENGTH) {
            return text;
        }
        int end = Character.isHighSurrogate(text.charAt(MAX_LENGTH - 1)) ? MAX_LENGTH - 1 : MAX_LENGTH;
        return text.substring(0, end) + "… (" + text.length() + " characters)";
    }

    /** Returns {@code text} with control and formatting characters replaced by Java escapes. */
    static String escape(String text) {
        var escaped = new StringBuilder(text.length());
        text.codePoints().forEach(c -> {
            switch (c) {
                case '\n' -> escaped.append("\\n");
                case '\r' -> escaped.append("\\r");
                case '\t' -> escaped.append("\\t");
                default -> {
                    if (isPrintable(c)) {
                        escaped.appendCodePoint(c);
                    } else {
                        for (char unit : Character.toChars(c)) {
                            escaped.append("\\u%04x".formatted((int) unit));
                        }
                    }
                }
            }
        });
        return escaped.toString();
    }

    private static boolean isPrintable(int c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE -> false;
            default -> true;
        };
    }
}
