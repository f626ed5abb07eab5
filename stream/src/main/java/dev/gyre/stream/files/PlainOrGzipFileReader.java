package dev.gyre.stream.files;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** Random access to the content of a file, which is decompressed if the file is in gzip format. */
abstract sealed class PlainOrGzipFileReader implements AutoCloseable {
    private static final int GZIP_MAGIC = 0x1F8B;

    final Bytes channel;

    /** The stored bytes of a file. */
    interface Bytes extends Closeable {
        /** Reads as {@link FileChannel#read(ByteBuffer, long)} does. */
        int read(ByteBuffer buffer, long offset) throws IOException;

        long size() throws IOException;
    }

    private record ChannelBytes(FileChannel channel) implements Bytes {
        @Override
        public int read(ByteBuffer buffer, long offset) throws IOException {
            return channel.read(buffer, offset);
        }

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }

    private PlainOrGzipFileReader(Bytes channel) {
        this.channel = channel;
    }

    /** Opens a file, detecting gzip from its first bytes rather than from its name. */
    static PlainOrGzipFileReader open(Path file) throws IOException {
        return of(new ChannelBytes(FileChannel.open(file, StandardOpenOption.READ)));
    }

    /** Returns the reader of stored bytes, which it owns. */
    static PlainOrGzipFileReader of(Bytes channel) throws IOException {
        var first = ByteBuffer.allocate(2);
        boolean isGzip = channel.read(first, 0) == 2 && Short.toUnsignedInt(first.getShort(0)) == GZIP_MAGIC;
        return isGzip ? new Gzip(channel) : new Plain(channel);
    }

    /**
     * Reads content starting at {@code offset}.
     *
     * @return the number of bytes read, or a number that is not positive at the end of the file
     */
    abstract int read(ByteBuffer buffer, long offset) throws IOException;

    /** Returns whether the last read hit the end of an incomplete gzip stream. */
    abstract boolean isCut();

    /** Returns the size of the file on disk. */
    final long size() throws IOException {
        return channel.size();
    }

    /** Returns the number of bytes on disk that remain after the content up to {@code offset} has been read. */
    abstract long remaining(long offset) throws IOException;

    abstract boolean isCompressed();

    /** Returns an independent reader of the same open file. It must not be closed. */
    final PlainOrGzipFileReader view() {
        return isCompressed() ? new Gzip(channel) : new Plain(channel);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    /** An uncompressed file. */
    private static final class Plain extends PlainOrGzipFileReader {
        Plain(Bytes channel) {
            super(channel);
        }

        @Override
        int read(ByteBuffer buffer, long offset) throws IOException {
            return channel.read(buffer, offset);
        }

        @Override
        long remaining(long offset) throws IOException {
            return size() - offset;
        }

        @Override
        boolean isCompressed() {
            return false;
        }

        @Override
        boolean isCut() {
            return false;
        }
    }

    /** A gzip file. Seeking decompresses everything before the offset. */
    private static final class Gzip extends PlainOrGzipFileReader {
        private static final int BLOCK = 64 << 10;

        private @Nullable InputStream decompressed;
        private long at;
        private long compressedAt;
        private boolean isCut;

        Gzip(Bytes channel) {
            super(channel);
        }

        @Override
        int read(ByteBuffer buffer, long offset) throws IOException {
            isCut = false;
            try {
                var from = at(offset);
                int read = from.read(buffer.array(), buffer.arrayOffset() + buffer.position(), buffer.remaining());
                if (read > 0) {
                    buffer.position(buffer.position() + read);
                    at += read;
                }
                return read;
            } catch (EOFException e) {
                decompressed = null; // the stream is unusable, even if the file grows
                isCut = true;
                return -1;
            }
        }

        private InputStream at(long offset) throws IOException {
            var from = decompressed;
            if (from == null || offset < at) {
                compressedAt = 0;
                from = new GZIPInputStream(new CompressedBytes(), BLOCK);
                decompressed = from;
                at = 0;
            }
            from.skipNBytes(offset - at);
            at = offset;
            return from;
        }

        @Override
        boolean isCut() {
            return isCut;
        }

        @Override
        long remaining(long offset) throws IOException {
            return size() - compressedAt;
        }

        @Override
        boolean isCompressed() {
            return true;
        }

        @Override
        public void close() throws IOException {
            super.close();
            if (decompressed != null) {
                decompressed.close();
            }
        }

        /** The bytes of the file, read without the channel's position, which views share. */
        private final class CompressedBytes extends InputStream {
            @Override
            public int read() throws IOException {
                var one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] into, int from, int count) throws IOException {
                int read = channel.read(ByteBuffer.wrap(into, from, count), compressedAt);
                compressedAt += Math.max(read, 0);
                return read;
            }

            /** Tells {@link GZIPInputStream} whether another member follows. */
            @Override
            public int available() throws IOException {
                return Math.clamp(size() - compressedAt, 0, BLOCK);
            }
        }
    }
}
