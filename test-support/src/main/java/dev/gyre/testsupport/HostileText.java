package dev.gyre.testsupport;

import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;

/** A generator of the text with which a client would forge log lines, control a terminal or fill a disk. */
public final class HostileText {
    /** Begins a line of its own wherever a line break of the text has not been escaped. */
    public static final String FORGED = "FORGED";

    private static final List<String> PIECES = List.of(
            "\n" + FORGED,
            "\r" + FORGED,
            "\u001b[2J",
            "\u009b31m",
            "\u0000",
            "\u007f",
            "\u2028",
            "\u202e",
            "\ud83d",
            "\ud83d\ude00",
            "\udb40\udc01",
            "{}",
            "\\",
            "\"",
            "Zürich ");

    private static final Pattern UNSAFE =
            Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}&&[^\\n\\t]]|^" + FORGED, Pattern.MULTILINE);

    private HostileText() {}

    /** Returns a text of at least {@code length} characters, with a line break and a terminal escape at its start. */
    public static String of(Random random, int length) {
        var text = new StringBuilder(PIECES.get(0) + PIECES.get(2));
        while (text.length() < length) {
            text.append(PIECES.get(random.nextInt(PIECES.size())));
        }
        return text.toString();
    }

    /** Returns whether the output has no forged line, and no control characters besides line feeds and tabs. */
    public static boolean isHarmless(String output) {
        return !UNSAFE.matcher(output.replace(System.lineSeparator(), "\n")).find();
    }
}
