package dev.gyre.bench.client;

import java.nio.charset.StandardCharsets;
import java.util.Random;

/** The content of a write: its number in decimal digits, followed by letters that are the same for all writes. */
public final class Payload {
    /** The length of every payload. */
    public static final int BYTES = 256;

    private static final int DIGITS = 12;
    private static final byte[] LETTERS = letters();

    private Payload() {}

    /** Returns the payload of a write in ASCII. */
    public static byte[] bytes(long number) {
        byte[] bytes = LETTERS.clone();
        long rest = number;
        for (int i = DIGITS - 1; i >= 0; i--, rest /= 10) {
            bytes[i] = (byte) ('0' + rest % 10);
        }
        return bytes;
    }

    /** Returns the payload of a write. */
    public static String text(long number) {
        return new String(bytes(number), StandardCharsets.ISO_8859_1);
    }

    private static byte[] letters() {
        var random = new Random(BYTES);
        byte[] letters = new byte[BYTES];
        for (int i = 0; i < BYTES; i++) {
            letters[i] = (byte) ('a' + random.nextInt(26));
        }
        return letters;
    }
}
