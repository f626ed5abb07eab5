package dev.gyre.raft.group;

import dev.gyre.raft.core.RaftCore;
import dev.gyre.raft.core.Snapshot;
import java.util.Optional;

/**
 * Decides when the log of a state machine that persists itself is cut with a {@linkplain Snapshot#isMarker marker}. The
 * machine may report its progress after every batch, so a marker is written only if the group has asked for a snapshot,
 * or if it makes the file of a full snapshot unnecessary.
 */
final class LogCutter {
    private long persistedIndex;
    private long requestedIndex;

    /** The index of the last marker that was handed out, which the core knows only once it is durable. */
    private long markedIndex;

    /** Records that the state machine has synced everything up to {@code index}. */
    void persisted(long index) {
        persistedIndex = Math.max(persistedIndex, index);
    }

    /** Records that the state machine has been asked for a snapshot at {@code index}. */
    void requested(long index) {
        requestedIndex = index;
    }

    /** Returns the marker to write, if one is due. */
    Optional<Snapshot> nextMarker(RaftCore<?> core, long deliveredIndex) {
        long index = Math.min(persistedIndex, deliveredIndex);
        var latest = core.snapshot();
        boolean isWanted = markedIndex < requestedIndex || (latest.last().index() > markedIndex && !latest.isMarker());
        if (!isWanted || index <= markedIndex || index < latest.last().index()) {
            return Optional.empty();
        }
        markedIndex = index;
        return Optional.of(core.snapshotAt(index).asMarker()).filter(marker -> marker.supersedes(latest));
    }
}
