package dev.gyre.raft.storage;

import dev.gyre.raft.core.Entry;
import dev.gyre.raft.core.Position;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The records and snapshot files that one fsync of the log makes durable. */
final class WriteBatch {
    final LogState before;
    long token;

    /** Whether a part of a snapshot has arrived since the batch began. */
    boolean hasChunks;

    private List<SnapshotFiles.Completed> snapshots = List.of();

    private final BatchPool pool;
    private @Nullable BatchBytes bytes;

    WriteBatch(BatchPool pool, LogState before, long token) {
        this.pool = pool;
        this.before = before;
        this.token = token;
    }

    /**
     * Returns the buffer of the records. It is taken from the pool at the first call, and held until {@link #release}.
     */
    BatchBytes bytes() {
        if (bytes == null) {
            bytes = pool.take();
        }
        return bytes;
    }

    /** Returns the buffer to the pool, after it has been written. */
    void release() {
        pool.release(bytes());
        bytes = null;
    }

    List<SnapshotFiles.Completed> snapshots() {
        return snapshots;
    }

    void add(SnapshotFiles.Completed snapshot) {
        snapshots = Stream.concat(snapshots.stream(), Stream.of(snapshot)).toList();
    }

    boolean isEmpty() {
        return bytes == null || bytes.recordBytes() == 0;
    }

    /** Adds entries that continue the log from the given state, and returns the state after them. */
    <E> LogState append(List<Entry<E>> entries, LogState state, EntryCodec<E> codec, DurabilityPledgeFile pledges) {
        long last = state.lastIndex();
        var sink = bytes().sink();
        for (var entry : entries) {
            if (entry.index() != last + 1) {
                throw new IllegalArgumentException("entry " + entry.index() + " cannot follow entry " + last);
            }
            last++;
            LogRecords.putEntry(sink, entry, codec);
            if (entry instanceof Entry.Configuration) {
                pledges.membersChangeAt(last);
            }
        }
        return entries.isEmpty()
                ? state
                : state.endingAt(new Position(last, entries.getLast().term()));
    }
}
