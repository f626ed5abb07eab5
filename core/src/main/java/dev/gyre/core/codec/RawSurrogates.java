package dev.gyre.core.codec;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.util.HexFormat;

/**
 * A reader of JSON that replaces each escaped surrogate by the character itself, which means the same. From 2.22.4 on,
 * Jackson refuses a key with an unpaired surrogate if that is escaped, and UTF-8 can hold it in no other way.
 */
public final class RawSurrogates extends Reader {
    /** The length of an escape after its backslash. */
    private static final int ESCAPE_LENGTH = 5;

    /** Small, because most documents are, and the parser has a buffer of its own. */
    private static final int BUFFER_CHARS = 256;

    private final BufferedReader json;

    /** Whether the previous character was a backslash that escapes the next one. */
    private boolean isEscaped;

    /** Creates a reader of {@code json}. */
    public RawSurrogates(Reader json) {
        this.json = new BufferedReader(json, BUFFER_CHARS);
    }

    @Override
    public int read(char[] buffer, int offset, int length) throws IOException {
        int count = 0;
        for (int next; count < length && (next = json.read()) >= 0; count++) {
            boolean beginsEscape = next == '\\' && !isEscaped;
            char character = beginsEscape ? surrogateOrBackslash() : (char) next;
            isEscaped = beginsEscape && character == '\\';
            buffer[offset + count] = character;
        }
        return count == 0 && length > 0 ? -1 : count;
    }

    /** Consumes the rest of an escape if it is that of a surrogate. */
    private char surrogateOrBackslash() throws IOException {
        json.mark(ESCAPE_LENGTH);
        int code = json.read() == 'u' ? 0 : -1;
        for (int i = 1; i < ESCAPE_LENGTH && code >= 0; i++) {
            int digit = json.read();
            code = HexFormat.isHexDigit(digit) ? 16 * code + HexFormat.fromHexDigit(digit) : -1;
        }
        if (code >= 0 && Character.isSurrogate((char) code)) {
            return (char) code;
        }
        json.reset();
        return '\\';
    }

    @Override
    public void close() throws IOException {
        json.close();
    }
}
