package dev.gyre.stream.files;

import dev.gyre.stream.io.Compression;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The content of a file to which a {@link RollingWriter} appends, through a buffer and the compression. */
final class OpenPart {
    /** The size of a write: large enough to amortize the system call. */
    static final int BUFFER_BYTES = 64 << 10;

    private final PartStore.Part file;
    private final Optional<Compression> compression;

    /** Grows with use, since a writer may have thousands of files that get few bytes each. */
    private ByteArrayOutputStream buffer = new ByteArrayOutputStream(0);

    /** The stream of the bytes that have left the buffer since the last flush, or null if there are none. */
    private @Nullable OutputStream unflushed;

    private boolean isDiscarded;
    private long plainBytes;

    OpenPart(PartStore.Part file, Optional<Compression> compression) {
        this.file = file;
        this.compression = compression;
    }

    void append(byte[] bytes) throws IOException {
        buffer.writeBytes(bytes);
        plainBytes += bytes.length;
        if (buffer.size() >= BUFFER_BYTES) {
            drain();
        }
    }

    private void drain() throws IOException {
        if (unflushed == null) {
            var stream = new PartStream();
            unflushed = compression.isPresent() ? compression.get().compress(stream) : stream;
        }
        buffer.writeTo(unflushed);
        buffer.reset();
    }

    /** Returns the number of bytes appended, before compression. */
    long plainBytes() {
        return plainBytes;
    }

    /** Passes all bytes on to the file, which is then complete as it is, and releases the buffer and the compressor. */
    void flush() throws IOException {
        if (buffer.size() > 0) {
            drain();
        }
        buffer = new ByteArrayOutputStream(0);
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
        buffer.reset();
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
