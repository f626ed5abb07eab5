package dev.gyre.raft.storage;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Formats bytes of an unknown encoding as one short line that is safe to print on a terminal. */
final class OpaqueValueText {
    /** Keeps a line readable together with the columns before the value. */
    private static final int MAX_CODE_POINTS = 80;

    private static final int MAX_HEX_BYTES = 16;

    /** Text within binary data, such as the commands of a replica. Random bytes rarely have so long a run. */
    private static final Pattern EMBEDDED_TEXT = Pattern.compile("[ -~]{12,}");

    private OpaqueValueText() {}

    /**
     * Returns the bytes as text if they are printable UTF-8, and otherwise their number and the first few in hexadecimal, followed by any text among them.
     */
    static String of(byte[] bytes) {
        if (bytes.length == 0) {
            return "(empty)";
        }
        try {
            var text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            return text.codePoints().allMatch(OpaqueValueText::isPrintable) ? shortened(text) : hex(bytes);
        } catch (CharacterCodingException noText) {
            return hex(bytes);
        }
    }

    /** Excludes characters that move the cursor, end a line, change the direction of the text or may be invisible. */
    private static boolean isPrintable(int codePoint) {
        return switch (Character.getType(codePoint)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> false;
            default -> true;
        };
    }

    private static String shortened(String text) {
        return text.codePointCount(0, text.length()) <= MAX_CODE_POINTS
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_CODE_POINTS)) + "…";
    }

    private static String hex(byte[] bytes) {
        var texts = EMBEDDED_TEXT
                .matcher(new String(bytes, StandardCharsets.ISO_8859_1))
                .results()
                .limit(MAX_CODE_POINTS)
                .map(MatchResult::group)
                .collect(Collectors.joining(" "));
        int shown = Math.min(bytes.length, MAX_HEX_BYTES);
        return bytes.length
                + (bytes.length == 1 ? " byte: " : " bytes: ")
                + HexFormat.of().formatHex(bytes, 0, shown)
                + (shown < bytes.length ? "…" : "")
                + (texts.isEmpty() ? "" : " " + shortened(texts));
    }
}
