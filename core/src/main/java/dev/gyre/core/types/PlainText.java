package dev.gyre.core.types;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Finds the end of text that JSON represents as it is: ASCII without quotes, backslashes or control characters. */
public final class PlainText {
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long EACH_BYTE = 0x0101010101010101L;
    private static final long HIGH_BITS = EACH_BYTE << 7;

    /** The lengths of strings that are copied to be tested. A shorter one gains nothing, and a longer one would need much memory. */
    private static final int MIN_COPIED = 32;

    private static final int MAX_COPIED = 1 << 20;

    private PlainText() {}

    /** Returns a number of leading characters that are plain text. It may be less than all of those, if they are not quickly found. */
    static int knownPrefix(String text) {
        if (text.length() < MIN_COPIED || text.length() > MAX_COPIED) {
            return 0;
        }
        var bytes = text.getBytes(ISO_8859_1);
        int end = end(bytes, 0, bytes.length);
        // A character outside Latin-1 has become a question mark, which is plain.
        return text.startsWith(new String(bytes, 0, end, ISO_8859_1)) ? end : 0;
    }

    /** Returns the index of the first byte from {@code from} on that is not plain text, or {@code to} if there is none. */
    public static int end(byte[] bytes, int from, int to) {
        int at = from;
        for (; at <= to - Long.BYTES; at += Long.BYTES) {
            long special = special((long) WORDS.get(bytes, at));
            if (special != 0) {
                return at + Long.numberOfTrailingZeros(special) / Byte.SIZE;
            }
        }
        while (at < to && bytes[at] >= ' ' && bytes[at] != '"' && bytes[at] != '\\') {
            at++;
        }
        return at;
    }

    /**
     * Tests eight bytes at once. A subtraction sets the high bit of each byte that was too small for it. Its borrow may
     * also mark later bytes, so only the lowest mark is reliable.
     */
    private static long special(long word) {
        long control = word - ' ' * EACH_BYTE;
        long quote = (word ^ ('"' * EACH_BYTE)) - EACH_BYTE;
        long backslash = (word ^ ('\\' * EACH_BYTE)) - EACH_BYTE;
        return (word | control | quote | backslash) & HIGH_BITS;
    }
}
