package dev.gyre.raft.engine;

import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap that a state needs from its JSON, which is written to this stream. The length alone would not do: a
 * map of short strings takes ten times its JSON, and a string with one character outside Latin-1 takes two
 * bytes for each of its characters. A string never counts for less than its JSON, which a snapshot has to hold.
 *
 * <p>A snapshot stores the JSON of each private field as a string in its {@code "@shape"}. Such a string counts as the
 * JSON that it contains.
 */
public final class StateSize extends OutputStream {
    /** A {@code String} and the header of its array. */
    private static final int STRING_BYTES = 48;

    /** A reference in a collection, and a small object behind it. */
    private static final int ELEMENT_BYTES = 16;

    /** The lowest first byte of a character outside Latin-1 in UTF-8. */
    private static final int FIRST_WIDE_BYTE = 0xC4;

    private static final long SHAPE_KEY = eightBytes("\"@shape\"");
    private static final long FIELD_START = eightBytes("\"json\":\"");

    private long bytes;
    private long jsonBytes;

    /** The bytes of ASCII in the current string. */
    private long asciiBytes;

    private boolean isWide;
    private boolean isInString;
    private boolean isEscaped;

    /** The last eight bytes, where they may be one of the keys above. */
    private long recent;

    private int objectDepth;
    private boolean isInShape;

    /** The size of the private field whose string is being written. */
    private @Nullable StateSize field;

    private static long eightBytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)).getLong();
    }

    /** Returns the estimate for a state that is already encoded. */
    public static long of(byte[] json) {
        var size = new StateSize();
        size.write(json, 0, json.length);
        return size.bytes();
    }

    public long bytes() {
        return bytes;
    }

    /** Returns the length of the JSON. */
    public long jsonBytes() {
        return jsonBytes;
    }

    @Override
    public void write(byte[] json, int from, int length) {
        int to = from + length;
        int at = from;
        while (at < to) {
            if (!isEscaped && (field != null || (objectDepth > 1 && !isInShape))) {
                int count = (field != null ? field : this).countText(json, at, to);
                jsonBytes += count;
                at += count;
            }
            if (at < to) {
                write(json[at++]);
            }
        }
    }

    /** Counts the text of the current string, if there is one, up to its end or an escape, and returns its length. */
    private int countText(byte[] json, int from, int to) {
        if (!isInString || isEscaped) {
            return 0;
        }
        int at = from;
        int nonAsciiBytes = 0;
        for (; at < to && json[at] != '"' && json[at] != '\\'; at++) {
            if (json[at] < 0) {
                nonAsciiBytes++;
                if ((json[at] & 0xff) >= FIRST_WIDE_BYTE) {
                    isWide = true;
                }
            }
        }
        bytes += at - from;
        asciiBytes += at - from - nonAsciiBytes;
        return at - from;
    }

    @Override
    public void write(int next) {
        jsonBytes++;
        if (field == null) {
            count(next);
            followShape(next);
        } else if (isEscaped || (next != '\\' && next != '"')) {
            isEscaped = false;
            field.count(next);
        } else {
            if (next == '"') {
                bytes += field.bytes;
                field = null;
            }
            count(next);
        }
    }

    private void followShape(int next) {
        recent = (recent << Byte.SIZE) | (next & 0xff);
        if (!isInString && next == '{') {
            objectDepth++;
        } else if (!isInString && next == '}') {
            objectDepth--;
            isInShape &= objectDepth > 1;
        } else if (objectDepth == 1 && recent == SHAPE_KEY) {
            isInShape = true;
        } else if (isInShape && recent == FIELD_START) {
            field = new StateSize();
        }
    }

    private void count(int next) {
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
