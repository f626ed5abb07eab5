package dev.gyre.stream.io;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** The bytes of a file from any offset on: as they are, or as they were before gzip packed them. */
abstract sealed class PlainOrGzipFileReader implements AutoCloseable {
    private static final int GZIP_MAGIC = 0x1F8B;

    final FileChannel channel;

    private PlainOrGzipFileReader(FileChannel channel) {
        this.channel = channel;
    }

    /** Opens a file; whether it is packed is seen from its first bytes, not from its name. */
    static PlainOrGzipFileReader open(Path file) throws IOException {
        var channel = FileChannel.open(file, StandardOpenOption.READ);
        var first = ByteBuffer.allocate(2);
        boolean isPacked = channel.read(first, 0) == 2 && Short.toUnsignedInt(first.getShort(0)) == GZIP_MAGIC;
        return isPacked ? new Packed(channel) : new Plain(channel);
    }

    /**
     * Reads what there is at an offset.
     *
     * @return how many bytes; not above zero when the file ends there
     */
    abstract int read(ByteBuffer room, long offset) throws IOException;

    /** Whether the file ends in the middle of something, so that more must follow: packed data that is still written, or was cut off. */
    abstract boolean isCut();

    /** How long it is on the disk. */
    final long size() throws IOException {
        return channel.size();
    }

    /** Whether it is known to end before an offset. */
    abstract boolean endsBefore(long offset) throws IOException;

    @Override
    public void close() throws IOException {
        channel.close();
    }

    /** A file as it is. */
    private static final class Plain extends PlainOrGzipFileReader {
        Plain(FileChannel channel) {
            super(channel);
        }

        @Override
        int read(ByteBuffer room, long offset) throws IOException {
            return channel.read(room, offset);
        }

        @Override
        boolean endsBefore(long offset) throws IOException {
            return size() < offset;
        }

        @Override
        boolean isCut() {
            return false;
        }
    }

    /** A file that gzip has packed: to get to an offset, all before it is unpacked. */
    private static final class Packed extends PlainOrGzipFileReader {
        private static final int BLOCK = 64 << 10;

        private @Nullable InputStream unpacked;
        private long at;
        private boolean isCut;

        Packed(FileChannel channel) {
            super(channel);
        }

        @Override
        int read(ByteBuffer room, long offset) throws IOException {
            isCut = false;
            try {
                var from = at(offset);
                int read = from.read(room.array(), room.arrayOffset() + room.position(), room.remaining());
                if (read > 0) {
                    room.position(room.position() + read);
                    at += read;
                }
                return read;
            } catch (EOFException e) {
                unpacked = null; // it cannot be read on, even when the rest is there
                isCut = true;
                return -1;
            }
        }

        private InputStream at(long offset) throws IOException {
            var from = unpacked;
            if (from == null || offset < at) {
                channel.position(0);
                from = new GZIPInputStream(Channels.newInputStream(channel), BLOCK);
                unpacked = from;
                at = 0;
            }
            from.skipNBytes(offset - at);
            at = offset;
            return from;
        }

        @Override
        boolean endsBefore(long offset) {
            return false;
        }

        @Override
        boolean isCut() {
            return isCut;
        }
    }
}
