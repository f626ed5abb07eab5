package dev.gyre.stream.io;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The content of a file to which a {@link RollingWriter} appends, through a buffer and the compression. */
final class OpenPart {
    /** The size of a write: large enough to amortize the system call. */
    static final int BUFFER_BYTES = 64 << 10;

    private final SinkFileSystem disk;
    private final FileChannel channel;
    private final Optional<Compression> compression;

    /** The stream of the bytes since the last sync, or null if there are none. */
    private @Nullable OutputStream unsynced;

    private boolean isClosed;
    private long plainBytes;
    private long fileBytes;

    OpenPart(SinkFileSystem disk, FileChannel channel, Optional<Compression> compression) {
        this.disk = disk;
        this.channel = channel;
        this.compression = compression;
    }

    void append(byte[] bytes) throws IOException {
        if (unsynced == null) {
            var file = new ChannelStream();
            unsynced = new BufferedOutputStream(
                    compression.isPresent() ? compression.get().compress(file) : file, BUFFER_BYTES);
        }
        unsynced.write(bytes);
        plainBytes += bytes.length;
    }

    /** Returns the number of bytes appended, before compression. */
    long plainBytes() {
        return plainBytes;
    }

    /** Makes the content durable and complete as it is, and returns the length of the file. */
    long sync() throws IOException {
        var stream = unsynced;
        if (stream != null) {
            unsynced = null;
            stream.close();
            disk.force(channel);
        }
        return fileBytes;
    }

    /** Closes the file, and discards the bytes that are still buffered. */
    void close() throws IOException {
        isClosed = true;
        channel.close();
        var stream = unsynced;
        unsynced = null;
        if (stream != null) {
            stream.close(); // releases the native memory of a compressor
        }
    }

    /** A view of the channel that leaves it open, and that discards bytes once the file is closed. */
    private final class ChannelStream extends OutputStream {
        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (!isClosed) {
                disk.write(channel, ByteBuffer.wrap(bytes, offset, length));
                fileBytes += length;
            }
        }
    }
}
