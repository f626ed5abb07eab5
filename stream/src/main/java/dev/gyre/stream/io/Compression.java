package dev.gyre.stream.io;

import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The compression of the files of a {@link FileSink}. The sink ends the compressed stream at each snapshot and starts
 * another in the same file, so the format must allow streams to be concatenated, as gzip and Zstandard do.
 */
public interface Compression {
    /** Returns gzip compression, with the suffix {@code .gz}. */
    static Compression gzip() {
        return new Compression() {
            private static final int BUFFER_BYTES = 64 << 10;

            @Override
            public String suffix() {
                return ".gz";
            }

            @Override
            public OutputStream compress(OutputStream file) throws IOException {
                return new GZIPOutputStream(file, BUFFER_BYTES);
            }
        };
    }

    /** Returns the end of the file names, such as {@code .zst}, which follows the suffix of the format. */
    String suffix();

    /**
     * Returns a stream that compresses into {@code file}, and that has written everything once it is closed. It may
     * close {@code file}. This method may be called from several threads at a time.
     */
    OutputStream compress(OutputStream file) throws IOException;
}
