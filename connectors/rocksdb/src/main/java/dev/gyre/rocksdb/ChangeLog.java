package dev.gyre.rocksdb;

import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.ValueWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * The changes of one key group since its last snapshot, as the bytes of an incremental section. An entry that was changed
 * twice may occur twice. Only the end of the log is in memory.
 */
final class ChangeLog {
    /** The most bytes that stay in memory between records. With fewer, the list of chunks would take more than it saves. */
    private static final int MAX_IDLE_BYTES = 8 << 10;

    /** The most bytes in memory while many rows are written back. */
    private static final int MAX_BUSY_BYTES = 256 << 10;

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
        for (var chunk : chunks) {
            out.append(database.read(chunk), 0, chunk.length());
        }
        out.append(tail.toBytes(), 0, tail.size());
    }

    void discard() {
        chunks.forEach(database::release);
        chunks.clear();
        tail = emptyTail();
    }
}
