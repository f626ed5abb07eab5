package dev.gyre.stream.files;

import dev.gyre.stream.io.Compression;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The content of a file to which a {@link RollingWriter} appends, through a buffer and the compression. */
final class OpenPart {
    /** The size of a write: large enough to amortize the system call. */
    static final int BUFFER_BYTES = 64 << 10;

    private final PartStore.Part file;
    private final Optional<Compression> compression;

    /** Grows with use, since a writer may have thousands of files that get few bytes each. */
    private byte[] buffer = new byte[0];

    private int bufferedBytes;

    /** The stream of the bytes that have left the buffer since the last flush, or null if there are none. */
    private @Nullable OutputStream unflushed;

    private boolean isDiscarded;
    private long plainBytes;

    OpenPart(PartStore.Part file, Optional<Compression> compression) {
        this.file = file;
        this.compression = compression;
    }

    void append(byte[] bytes) throws IOException {
        int size = Math.addExact(bufferedBytes, bytes.length);
        if (size > buffer.length) {
            buffer = Arrays.copyOf(buffer, Math.max(size, 2 * buffer.length));
        }
        System.arraycopy(bytes, 0, buffer, bufferedBytes, bytes.length);
        bufferedBytes = size;
        plainBytes += bytes.length;
        if (size >= BUFFER_BYTES) {
            drain();
        }
    }

    private void drain() throws IOException {
        if (unflushed == null) {
            var stream = new PartStream();
            unflushed = compression.isPresent() ? compression.get().compress(stream) : stream;
        }
        unflushed.write(buffer, 0, bufferedBytes);
        bufferedBytes = 0;
    }

    /** Returns the number of bytes appended, before compression. */
    long plainBytes() {
        return plainBytes;
    }

    /** Passes all bytes on to the file, which is then complete as it is, and releases the buffer and the compressor. */
    void flush() throws IOException {
        if (bufferedBytes > 0) {
            drain();
        }
        buffer = new byte[0];
        var stream = unflushed;
        if (stream != null) {
            unflushed = null;
            stream.close();
        }
    }

    void finish() throws IOException {
        flush();
        file.finish();
    }

    /** Discards the bytes that are still buffered, and releases the native memory of a compressor. */
    void discard() throws IOException {
        isDiscarded = true;
        bufferedBytes = 0;
        flush();
    }

    /** A view of the file that leaves it open. */
    private final class PartStream extends OutputStream {
        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (!isDiscarded) {
                file.append(bytes, offset, length);
            }
        }
    }
}
