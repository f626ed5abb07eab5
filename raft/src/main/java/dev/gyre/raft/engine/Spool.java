package dev.gyre.raft.engine;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Bytes that are written once from beginning to end: a backup, or the upload of one. What has been appended may be read
 * on any thread. A state on disk can be larger than the heap, so its spools are files.
 */
sealed interface Spool permits Spool.InMemory, Spool.InFile, UnnamedSpool {
    /** Creates an empty spool, which is a file if there is a folder. */
    static Spool create(Optional<Path> folder, String name) throws IOException {
        if (folder.isEmpty()) {
            return new InMemory();
        }
        var file = Files.createDirectories(folder.get()).resolve(name);
        Files.write(file, new byte[0]);
        return new InFile(file);
    }

    /** Returns a stream that appends. The bytes can be read once it has been closed. */
    OutputStream append() throws IOException;

    /** Returns a stream from an offset on, which stays usable if the spool is deleted. */
    InputStream read(long offset) throws IOException;

    long size() throws IOException;

    void delete() throws IOException;

    /** Returns a spool that need not outlive the process. It is kept in the given folder, if there is one. */
    static Spool temporary(Optional<Path> folder) throws IOException {
        return folder.isEmpty() ? new InMemory() : new UnnamedSpool(folder.get());
    }

    /** A list of chunks, so that it neither needs its size in advance nor is copied as it grows. */
    final class InMemory implements Spool {
        private final List<byte[]> chunks = new ArrayList<>();
        private long size;

        private synchronized void add(byte[] chunk) {
            chunks.add(chunk);
            size += chunk.length;
        }

        @Override
        public OutputStream append() {
            return new BufferedOutputStream(new OutputStream() {
                @Override
                public void write(int next) {
                    add(new byte[] {(byte) next});
                }

                @Override
                public void write(byte[] bytes, int from, int length) {
                    add(Arrays.copyOfRange(bytes, from, from + length));
                }
            });
        }

        @Override
        public synchronized InputStream read(long offset) {
            var streams = new ArrayList<InputStream>();
            long start = 0;
            for (var chunk : chunks) {
                int skipped = Math.clamp(offset - start, 0, chunk.length);
                if (skipped < chunk.length) {
                    streams.add(new ByteArrayInputStream(chunk, skipped, chunk.length - skipped));
                }
                start += chunk.length;
            }
            return new SequenceInputStream(Collections.enumeration(streams));
        }

        @Override
        public synchronized long size() {
            return size;
        }

        @Override
        public void delete() {}
    }

    /** A file. */
    record InFile(Path file) implements Spool {
        @Override
        public OutputStream append() throws IOException {
            return new BufferedOutputStream(Files.newOutputStream(file, StandardOpenOption.APPEND));
        }

        @Override
        public InputStream read(long offset) throws IOException {
            return new BufferedInputStream(
                    Channels.newInputStream(FileChannel.open(file).position(offset)));
        }

        @Override
        public long size() throws IOException {
            return Files.size(file);
        }

        @Override
        public void delete() throws IOException {
            Files.deleteIfExists(file);
        }

        /** Cuts the file at a length that it must have, and makes it durable. */
        void keep(long length) throws IOException {
            try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                if (channel.size() < length) {
                    throw new IOException(file + " has " + channel.size() + " bytes, but " + length + " were stored."
                            + " Start this node on an empty data folder, so that it gets a copy from another member");
                }
                channel.truncate(length).force(true);
            }
            Folders.sync(Objects.requireNonNull(file.getParent()));
        }
    }
}
