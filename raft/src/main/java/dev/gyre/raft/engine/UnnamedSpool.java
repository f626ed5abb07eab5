package dev.gyre.raft.engine;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A spool in a file that has no name, and so leaves nothing behind if the process is killed. It keeps the backups and
 * uploads of a state in memory off the heap. The file is freed when the spool has been deleted and its last reader is
 * closed. Thread-safe.
 */
final class UnnamedSpool implements Spool {
    private static final int PIECE_BYTES = 1 << 16;

    private final FileChannel file;
    private final AtomicInteger users = new AtomicInteger(1);
    private final AtomicBoolean isDeleted = new AtomicBoolean();

    UnnamedSpool(Path folder) throws IOException {
        // The leading dot keeps it out of the node's storage on systems that remove the name only at the end.
        file = FileChannel.open(
                Files.createTempFile(folder, ".spool-", ""),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    @Override
    public OutputStream append() {
        return new BufferedOutputStream(Channels.newOutputStream(file)) {
            // A channel copies what it writes into a direct buffer, which its thread then keeps.
            @Override
            public void write(byte[] bytes, int from, int length) throws IOException {
                for (int done = 0; done < length; done += PIECE_BYTES) {
                    super.write(bytes, from + done, Math.min(PIECE_BYTES, length - done));
                }
            }

            @Override
            public void close() throws IOException {
                flush();
            }
        };
    }

    @Override
    public InputStream read(long offset) throws IOException {
        if (users.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0) {
            throw new IOException("the temporary file has been deleted");
        }
        return new BufferedInputStream(new Reader(offset));
    }

    @Override
    public long size() throws IOException {
        return file.size();
    }

    @Override
    public void delete() throws IOException {
        if (!isDeleted.getAndSet(true)) {
            release();
        }
    }

    private void release() throws IOException {
        if (users.decrementAndGet() == 0) {
            file.close();
        }
    }

    /** Its enclosing {@link BufferedInputStream} closes it at most once. */
    private final class Reader extends InputStream {
        private long position;

        Reader(long position) {
            this.position = position;
        }

        @Override
        public int read() throws IOException {
            var one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] bytes, int from, int length) throws IOException {
            int count = file.read(ByteBuffer.wrap(bytes, from, Math.min(PIECE_BYTES, length)), position);
            position += Math.max(0, count);
            return count;
        }

        @Override
        public int available() throws IOException {
            return Math.clamp(file.size() - position, 0, Integer.MAX_VALUE);
        }

        @Override
        public void close() throws IOException {
            release();
        }
    }
}
