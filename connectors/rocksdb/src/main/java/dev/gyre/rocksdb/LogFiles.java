package dev.gyre.rocksdb;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * The files in which the {@link ChangeLog}s of all key groups keep their chunks. Snapshots also keep the sections there that
 * they may fold. A chunk is written once and rarely read twice, so RocksDB would sort and compact it for nothing. A file is deleted when its last chunk is
 * released. This class is thread-safe.
 */
final class LogFiles implements Closeable {
    /** Large enough for few open files, and small enough for space to be freed soon. */
    private static final long SEGMENT_BYTES = 64 << 20;

    private final Path directory;
    private final Set<Segment> segments = new HashSet<>();
    private final Map<Use, Segment> open = new EnumMap<>(Use.class);
    private long created;

    /** The uses of chunks. Each has its own files, so that long-lived chunks do not keep the space of short-lived ones. */
    enum Use {
        UNTIL_NEXT_SNAPSHOT,
        FOR_FOLDING
    }

    /** One file. It is not a channel, which the interruption of one worker would close for all. */
    static final class Segment {
        private final Path path;
        private final RandomAccessFile file;
        private long size;
        private int chunks;

        private Segment(Path path) throws IOException {
            this.path = path;
            this.file = new RandomAccessFile(path.toFile(), "rw");
        }
    }

    /** The place of some bytes. */
    record Chunk(Segment segment, long offset, int length, int crc) {
        /** Reads the bytes of a chunk that has not been released. It opens the file anew, so that reads need no lock. */
        byte[] read() throws IOException {
            var bytes = new byte[length];
            try (var file = new RandomAccessFile(segment.path.toFile(), "r")) {
                file.seek(offset);
                file.readFully(bytes);
            }
            if (LogFiles.crc(bytes) != crc) {
                throw new IOException("checksum mismatch in " + segment.path + " at offset " + offset);
            }
            return bytes;
        }
    }

    LogFiles(Path directory) {
        this.directory = directory;
    }

    synchronized Chunk append(byte[] bytes, Use use) throws IOException {
        var current = open.get(use);
        if (current == null || current.size >= SEGMENT_BYTES) {
            current = new Segment(directory.resolve("changes-" + ++created));
            segments.add(current);
            open.put(use, current);
        }
        var chunk = new Chunk(current, current.size, bytes.length, crc(bytes));
        current.file.seek(current.size);
        current.file.write(bytes);
        current.size += bytes.length;
        current.chunks++;
        return chunk;
    }

    private static int crc(byte[] bytes) {
        var crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    synchronized void release(Chunk chunk) throws IOException {
        var segment = chunk.segment;
        if (--segment.chunks > 0) {
            return;
        }
        if (open.containsValue(segment)) {
            segment.size = 0;
        } else if (segments.remove(segment)) {
            segment.file.close();
            Files.delete(segment.path);
        }
    }

    @Override
    public synchronized void close() throws IOException {
        for (var segment : segments) {
            segment.file.close();
        }
        segments.clear();
    }
}
