package dev.gyre.raft.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the snapshot that a leader sends to a member whose entries are gone. That is the latest snapshot, unless it is
 * a {@linkplain Snapshot#isMarker marker}. The member then has to wait for a <i>checkpoint</i>: a snapshot that the
 * host takes only to be sent. It is not part of the log, and is dropped when no member is receiving it.
 */
final class SnapshotSource<E> {
    /**
     * A checkpoint whose last chunk had to be sent this often is replaced. The member evidently rejects its checksum,
     * so the file is damaged.
     */
    private static final int ATTEMPTS_MAX = 8;

    private final ReplicaLogState<E> replica;
    private final ProgressTracker peers;
    private @Nullable Snapshot checkpoint;

    SnapshotSource(ReplicaLogState<E> replica, ProgressTracker peers) {
        this.replica = replica;
        this.peers = peers;
    }

    /** Returns the snapshot with which a transfer can start now, or null if there is none. */
    @Nullable Snapshot current() {
        if (!replica.snapshot().isMarker()) {
            return replica.snapshot();
        }
        return checkpoint != null && isContinued(checkpoint) ? checkpoint : null;
    }

    /** Returns whether the entries that follow a snapshot can still be sent. */
    boolean isContinued(Snapshot snapshot) {
        return snapshot.last().index() >= replica.sendableAfterIndex();
    }

    /** Returns whether a member that answers is waiting for a checkpoint that does not exist yet. */
    boolean needsCheckpoint() {
        return current() == null && peers.all().stream().anyMatch(peer -> peer.awaitsSnapshot() && !peer.isSilent());
    }

    void offer(Snapshot taken) {
        checkpoint = taken;
    }

    List<Snapshot> checkpoints() {
        return checkpoint == null ? List.of() : List.of(checkpoint);
    }

    /** Ends the transfers of the checkpoint that cannot succeed, and drops it if no other remains. */
    void dropUnused() {
        var held = checkpoint;
        if (held == null) {
            return;
        }
        boolean isDamaged = peers.all().stream().anyMatch(peer -> attempts(peer, held) > ATTEMPTS_MAX);
        boolean isUsed = false;
        for (var peer : peers.all()) {
            if (attempts(peer, held) >= 0 && (isDamaged || peer.isSilent())) {
                peer.awaitSnapshot(replica.snapshot().last().index());
            }
            isUsed |= attempts(peer, held) >= 0;
        }
        checkpoint = isUsed ? held : null;
    }

    /** Returns how often the member has been sent the end of {@code snapshot}, or -1 if it is not receiving that. */
    private static int attempts(Progress peer, Snapshot snapshot) {
        var transfer = peer.transfer();
        return transfer != null && transfer.snapshot().equals(snapshot) ? transfer.lastChunkCount() : -1;
    }
}
