package dev.gyre.core.json;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** Streams over the content of a JSON string in UTF-8, which Jackson can only read as a whole. */
final class JsonStrings {
    private JsonStrings() {}

    /** Returns a stream that writes the content of a string. Closing it does not close the target. */
    static OutputStream escaping(OutputStream target) {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                int unwritten = offset;
                for (int at = offset; at < offset + length; at++) {
                    if (isEscapedAsItself(bytes[at])) {
                        target.write(bytes, unwritten, at - unwritten);
                        target.write('\\');
                        unwritten = at;
                    } else if (bytes[at] >= 0 && bytes[at] < ' ') {
                        target.write(bytes, unwritten, at - unwritten);
                        target.write("\\u%04X".formatted(bytes[at]).getBytes(StandardCharsets.US_ASCII));
                        unwritten = at + 1;
                    }
                }
                target.write(bytes, unwritten, offset + length - unwritten);
            }
        };
    }

    private static boolean isEscapedAsItself(byte character) {
        return character == '"' || character == '\\';
    }

    /**
     * Returns the position of the closing quotation mark of a <i>simple</i> string, in which only quotation marks and
     * backslashes are escaped, or -1 if no such string begins at {@code quote}.
     */
    static int endOfSimple(byte[] json, int quote) {
        if (json[quote] != '"') {
            return -1;
        }
        for (int at = quote + 1; at < json.length; at++) {
            if (json[at] == '"') {
                return at;
            }
            if (json[at] == '\\' && (++at == json.length || !isEscapedAsItself(json[at]))) {
                return -1;
            }
        }
        return -1;
    }

    /** Returns the content of a {@linkplain #endOfSimple simple} string, given the range between its quotation marks. */
    static InputStream unescaping(byte[] json, int from, int to) {
        return new InputStream() {
            private int at = from;

            @Override
            public int read() {
                if (at == to) {
                    return -1;
                }
                at += json[at] == '\\' ? 2 : 1;
                return json[at - 1] & 0xff;
            }

            @Override
            public int read(byte[] into, int offset, int length) {
                int count = 0;
                while (count < length && at < to) {
                    into[offset + count++] = (byte) read();
                }
                return count == 0 && length > 0 ? -1 : count;
            }
        };
    }
}
