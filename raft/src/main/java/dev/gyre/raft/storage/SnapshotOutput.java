package dev.gyre.raft.storage;

import dev.gyre.core.StorageException;
import dev.gyre.core.StorageFile;
import dev.gyre.core.disk.Headroom;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.CRC32C;

/** A buffered output stream into an empty file, which computes the size and checksum of the content. */
final class SnapshotOutput extends OutputStream {
    /** Large enough to amortize a system call, and small enough for the JVM's extra copy into native memory. */
    static final int BUFFER_BYTES = 1 << 16;

    private final StorageFile file;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private final CRC32C crc = new CRC32C();
    private long size;
    private final Headroom headroom;
    private boolean isFull;

    SnapshotOutput(StorageFile file, Headroom headroom) {
        this.headroom = headroom;
        this.file = file;
    }

    @Override
    public void write(int value) {
        if (!buffer.hasRemaining()) {
            drain();
        }
        buffer.put((byte) value);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        int at = offset;
        int end = offset + length;
        while (at < end) {
            if (!buffer.hasRemaining()) {
                drain();
            }
            int count = Math.min(end - at, buffer.remaining());
            buffer.put(bytes, at, count);
            at += count;
        }
    }

    private void drain() {
        if (isFull || !headroom.take(buffer.position())) {
            isFull = true;
            throw new StorageException(StorageException.Kind.FULL, "the disk has no room for " + file.name());
        }
        crc.update(buffer.flip());
        try {
            file.write(size, buffer.rewind());
        } catch (StorageException e) {
            isFull = e.kind() == StorageException.Kind.FULL;
            throw e;
        }
        size += buffer.limit();
        buffer.clear();
    }

    /** Writes the whole content, and returns nothing if the disk has no room for it. */
    Optional<Content> writeAll(SnapshotWriter writer) throws IOException {
        try {
            writer.write(this);
            return Optional.of(finish());
        } catch (IOException | RuntimeException e) {
            if (isFull) { // the writer may have wrapped the exception
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Flushes the buffer, and returns the size and checksum of everything that was written. */
    private Content finish() {
        drain();
        return new Content(size, (int) crc.getValue());
    }

    /** The size and checksum of a snapshot's content. */
    record Content(long sizeBytes, int crc32c) {}
}
