package dev.gyre.rocksdb;

import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.ValueWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The changes of one key group since its last snapshot, as the bytes of an incremental section. An entry that was changed
 * twice may occur twice. Only the end of the log is in memory.
 */
final class ChangeLog {
    /** The most bytes that stay in memory between records. With fewer, the list of chunks would take more than it saves. */
    private static final int MAX_IDLE_BYTES = 8 << 10;

    /** The most bytes in memory while many rows are written back. */
    private static final int MAX_BUSY_BYTES = 256 << 10;

    /** The most chunks that are in memory while they are read. Few have more than {@link #MAX_BUSY_BYTES}. */
    private static final int CHUNKS_AT_ONCE = 32;

    /** Waking a thread costs about as much as reading a chunk from the file cache. */
    private static final int CHUNKS_PER_THREAD = 3;

    private final Database database;
    private final List<LogFiles.Chunk> chunks = new ArrayList<>();
    private BytesOut tail = emptyTail();
    private long bytes;
    private long entries;

    ChangeLog(Database database) {
        this.database = database;
    }

    private static BytesOut emptyTail() {
        return new BytesOut(0, BytesOut.MAX_BYTES);
    }

    /** Appends bytes that do not complete an entry. */
    void appendPart(byte[] part, int from) {
        tail.append(part, from, part.length - from);
        bytes += part.length - from;
    }

    /** Appends the last bytes of an entry. */
    void append(byte[] rest) {
        appendPart(rest, 0);
        entries++;
        spillFrom(MAX_BUSY_BYTES);
    }

    /** Ends a series of appends. */
    void trim() {
        spillFrom(MAX_IDLE_BYTES);
    }

    private void spillFrom(int limit) {
        if (tail.size() >= limit) {
            chunks.add(database.append(tail.toBytes(), LogFiles.Use.UNTIL_NEXT_SNAPSHOT));
            tail = emptyTail();
        }
    }

    long bytes() {
        return bytes;
    }

    long entries() {
        return entries;
    }

    void copyTo(ValueWriter out) {
        for (int from = 0; from < chunks.size(); from += CHUNKS_AT_ONCE) {
            copy(chunks.subList(from, Math.min(from + CHUNKS_AT_ONCE, chunks.size())), out);
        }
        out.append(tail.toBytes(), 0, tail.size());
    }

    /** Reads chunks concurrently, since they are scattered among those of the other key groups. */
    private void copy(List<LogFiles.Chunk> some, ValueWriter out) {
        var read = new ConcurrentHashMap<LogFiles.Chunk, byte[]>();
        database.readers().tryEach(some, CHUNKS_PER_THREAD, chunk -> read.put(chunk, database.read(chunk)));
        for (var chunk : some) {
            out.append(read.computeIfAbsent(chunk, database::read), 0, chunk.length());
        }
    }

    void discard() {
        chunks.forEach(database::release);
        chunks.clear();
        tail = emptyTail();
    }
}
