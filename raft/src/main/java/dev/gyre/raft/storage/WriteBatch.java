package dev.gyre.raft.storage;

import dev.gyre.raft.core.Entry;
import dev.gyre.raft.core.Position;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What is written with one sync. */
final class WriteBatch {
    final List<SnapshotFiles.Arrived> arrived = new ArrayList<>();
    final LogStateAtBatchBoundary before;
    long token;

    private final BatchPool pool;
    private @Nullable BatchBytes bytes;

    WriteBatch(BatchPool pool, LogStateAtBatchBoundary before, long token) {
        this.pool = pool;
        this.before = before;
        this.token = token;
    }

    /** Its records. It has memory only from the first call until {@link #release}. */
    BatchBytes bytes() {
        if (bytes == null) {
            bytes = pool.take();
        }
        return bytes;
    }

    /** Its records were written. */
    void release() {
        pool.release(bytes());
        bytes = null;
    }

    boolean isEmpty() {
        return bytes == null || bytes.recordBytes() == 0;
    }

    /** Adds entries behind a position of the log, and returns the position behind them. */
    <E> LogStateAtBatchBoundary append(
            List<Entry<E>> entries, LogStateAtBatchBoundary mark, EntryCodec<E> codec, DurabilityPledgeFile pledges) {
        long last = mark.lastIndex();
        var sink = bytes().sink();
        for (var entry : entries) {
            if (entry.index() != last + 1) {
                throw new IllegalArgumentException("entry " + entry.index() + " is to follow entry " + last);
            }
            last++;
            LogRecords.putEntry(sink, entry, codec);
            if (entry instanceof Entry.Configuration) {
                pledges.membersChangeAt(last);
            }
        }
        return entries.isEmpty()
                ? mark
                : mark.endingAt(new Position(last, entries.getLast().term()));
    }
}
