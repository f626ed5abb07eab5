package dev.gyre.raft.engine;

import java.io.OutputStream;

/**
 * Estimates the heap that a state needs from its JSON, which is written to this stream. The length alone would not do: a
 * map of short strings takes ten times its JSON, and a string with one character outside Latin-1 takes two
 * bytes for each of its characters. A string never counts for less than its JSON, which a snapshot has to hold.
 */
public final class StateSize extends OutputStream {
    /** A {@code String} and the header of its array. */
    private static final int STRING_BYTES = 48;

    /** A reference in a collection, and a small object behind it. */
    private static final int ELEMENT_BYTES = 16;

    /** The lowest first byte of a character outside Latin-1 in UTF-8. */
    private static final int FIRST_WIDE_BYTE = 0xC4;

    private long bytes;
    /** The bytes of ASCII in the current string. */
    private long asciiBytes;

    private boolean isWide;
    private boolean isInString;
    private boolean isEscaped;

    /** Returns the estimate for a state that is already encoded. */
    public static long of(byte[] json) {
        var size = new StateSize();
        size.write(json, 0, json.length);
        return size.bytes();
    }

    public long bytes() {
        return bytes;
    }

    @Override
    public void write(byte[] json, int from, int length) {
        int to = from + length;
        int at = from;
        while (at < to) {
            int text = at;
            while (isInString && !isEscaped && at < to && json[at] >= 0 && json[at] != '"' && json[at] != '\\') {
                at++;
            }
            bytes += at - text;
            asciiBytes += at - text;
            if (at < to) {
                write(json[at++]);
            }
        }
    }

    @Override
    public void write(int next) {
        bytes++;
        isWide |= (next & 0xff) >= FIRST_WIDE_BYTE;
        if (isEscaped) {
            isEscaped = false;
        } else if (next == '\\') {
            isEscaped = true;
        } else if (next == '"') {
            isInString = !isInString;
            bytes += STRING_BYTES / 2 + (isWide ? asciiBytes : 0);
            asciiBytes = 0;
            isWide = false;
        } else if (isInString) {
            asciiBytes += (byte) next >= 0 ? 1 : 0;
        } else if ((next == ',' || next == '{' || next == '[')) {
            bytes += ELEMENT_BYTES;
        }
    }
}
