package dev.gyre.raft.storage;

import dev.gyre.raft.core.Entry;
import dev.gyre.raft.core.Position;
import java.util.ArrayList;
import java.util.List;

/** What is written with one sync. */
final class Batch {
    final BatchBytes bytes;
    final List<SnapshotFiles.Arrived> arrived = new ArrayList<>();
    final LogPosition before;
    long token;

    Batch(BatchBytes bytes, LogPosition before, long token) {
        this.bytes = bytes;
        this.before = before;
        this.token = token;
    }

    boolean isEmpty() {
        return bytes.recordBytes() == 0;
    }

    /** Adds entries behind a position of the log, and returns the position behind them. */
    <E> LogPosition append(List<Entry<E>> entries, LogPosition mark, EntryCodec<E> codec, PledgeFile pledges) {
        long last = mark.lastIndex();
        for (var entry : entries) {
            if (entry.index() != last + 1) {
                throw new IllegalArgumentException("entry " + entry.index() + " is to follow entry " + last);
            }
            last++;
            Records.putEntry(bytes.sink(), entry, codec);
            if (entry instanceof Entry.Configuration) {
                pledges.membersChangeAt(last);
            }
        }
        return entries.isEmpty()
                ? mark
                : mark.endingAt(new Position(last, entries.getLast().term()));
    }
}
