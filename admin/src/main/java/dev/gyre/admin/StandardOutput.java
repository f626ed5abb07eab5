package dev.gyre.admin;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Standard output that prints text unchanged or not at all. The JVM's own prints "?" for what its encoding lacks. */
final class StandardOutput extends PrintStream {
    private StandardOutput(OutputStream out, Charset charset) {
        super(out, true, charset);
    }

    /** Wraps a stream. ASCII means that no locale is set, and UTF-8 is then the best guess and a superset. */
    static PrintStream of(PrintStream stream) {
        var charset = stream.charset();
        return new StandardOutput(stream, charset.equals(StandardCharsets.US_ASCII) ? StandardCharsets.UTF_8 : charset);
    }

    /** @throws IllegalArgumentException if the encoding cannot represent the text */
    @Override
    public void print(@Nullable String text) {
        if (text != null && !charset().newEncoder().canEncode(text)) {
            throw new IllegalArgumentException("the result cannot be printed in the locale's encoding, " + charset()
                    + ". Set a locale that has its characters, such as LC_ALL=C.UTF-8");
        }
        super.print(text);
    }
}
