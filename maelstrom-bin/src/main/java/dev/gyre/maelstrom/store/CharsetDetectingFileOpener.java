package dev.gyre.maelstrom.store;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Opens texts as other programs leave them: in UTF-8 or UTF-16, with a byte-order mark or without one. */
public final class CharsetDetectingFileOpener {
    private static final int MARK_BYTES = 3;

    private CharsetDetectingFileOpener() {}

    /** Opens a file. Reading it throws a {@link java.nio.charset.CharacterCodingException} where it is no text. */
    public static BufferedReader open(Path file) throws IOException {
        var in = new BufferedInputStream(Files.newInputStream(file));
        try {
            // A new decoder rejects what is no text; a reader's own would put question marks there.
            return new BufferedReader(new InputStreamReader(in, charset(in).newDecoder()));
        } catch (IOException e) {
            in.close();
            throw e;
        }
    }

    /** What the first bytes tell; the mark is skipped. A history begins with a character of ASCII, which in UTF-16 has a zero beside it. */
    private static Charset charset(InputStream in) throws IOException {
        in.mark(MARK_BYTES);
        var first = in.readNBytes(MARK_BYTES);
        in.reset();
        int one = first.length > 0 ? first[0] & 0xFF : -1;
        int two = first.length > 1 ? first[1] & 0xFF : -1;
        int three = first.length > 2 ? first[2] & 0xFF : -1;
        if (one == 0xEF && two == 0xBB && three == 0xBF) {
            in.skipNBytes(3);
            return StandardCharsets.UTF_8;
        }
        if ((one == 0xFE && two == 0xFF) || (one == 0xFF && two == 0xFE)) {
            in.skipNBytes(2);
            return one == 0xFE ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE;
        }
        if (one == 0 && two > 0) {
            return StandardCharsets.UTF_16BE;
        }
        return one > 0 && two == 0 ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_8;
    }
}
