package dev.gyre.raft.core;

import java.util.ArrayDeque;

/**
 * A snapshot on its way to one follower. Several chunks are in flight at a time, or a long link would carry only one
 * chunk per round trip. The follower accepts them in order and answers each with the offset that it wants next. If a
 * chunk is lost, the answers repeat, and the transfer resumes from that offset.
 *
 * <p>Silence does not cause a retransmission, because the follower may merely be slow. The leader sends a probe, a chunk
 * without bytes, and retransmits only if the answer shows that a chunk sent before the probe is missing.
 */
final class SnapshotTransfer {
    /** Fills a link of 100 MB/s and 80 ms. More would have to be read from the disk, and buffered, at once. */
    private static final long WINDOW_MAX_BYTES = 8 << 20;

    /** Fewer may come of chunks that overtook each other. */
    private static final int REPEATED_ANSWERS = 3;

    /** The leader waits at most sixteen times as long as usual before it probes. */
    private static final int PATIENCE_DOUBLINGS_MAX = 4;

    /** If this many probes are unanswered, the oldest is taken to be lost. */
    private static final int PROBES_MAX = 4;

    private final Snapshot snapshot;
    private final long chunkBytes;
    /** Grows with each answer, so that no more is sent at a time than twice what has just arrived. */
    private long windowBytes;

    private long acknowledged;
    private long next;
    private int repeated;
    /** Nothing is under way: something must be, even of an empty snapshot. */
    private boolean isIdle = true;

    /** For each unanswered probe, the number of bytes that had been sent before it. */
    private final ArrayDeque<Long> probes = new ArrayDeque<>();

    /** Probes since the last loss. Each doubles the time to the next, as the follower is evidently slow. */
    private int needlessProbes;

    SnapshotTransfer(Snapshot snapshot, long chunkBytes) {
        this.snapshot = snapshot;
        this.chunkBytes = chunkBytes;
        this.windowBytes = chunkBytes;
    }

    Snapshot snapshot() {
        return snapshot;
    }

    /** The follower has so many bytes. */
    long acknowledgedBytes() {
        return acknowledged;
    }

    boolean maySend() {
        return isIdle || (next < snapshot.sizeBytes() && next - acknowledged < windowBytes);
    }

    boolean isUnderWay() {
        return !isIdle;
    }

    /** The next chunk, which is sent now. */
    ChunkToSend send(String from, String to, long term) {
        int length = (int) Math.min(chunkBytes, snapshot.sizeBytes() - next);
        var chunk = new ChunkToSend(from, to, term, snapshot, next, length);
        next += length;
        isIdle = false;
        return chunk;
    }

    /** Returns how long the follower may be silent before it is probed. */
    long patienceNanos(long usualNanos) {
        return usualNanos << Math.min(needlessProbes, PATIENCE_DOUBLINGS_MAX);
    }

    /** Returns a probe. For an empty snapshot, that is its only chunk again. */
    ChunkToSend probe(String from, String to, long term) {
        if (probes.size() == PROBES_MAX) {
            probes.removeFirst();
        }
        probes.add(next);
        needlessProbes++;
        return new ChunkToSend(from, to, term, snapshot, acknowledged, 0);
    }

    /** The follower has the first {@code offset} bytes, and wants what follows. Says whether that is news. */
    boolean acknowledged(long offset) {
        boolean isNews = offset > acknowledged;
        if (isNews) {
            windowBytes = Math.min(Math.max(WINDOW_MAX_BYTES, chunkBytes), windowBytes + offset - acknowledged);
            acknowledged = offset;
            next = Math.max(next, offset);
            repeated = 0;
        } else if (offset < acknowledged) {
            acknowledged = offset; // it has started anew
            startOver();
        } else if (probes.isEmpty() ? ++repeated == REPEATED_ANSWERS : offset < probes.removeFirst()) {
            startOver();
        }
        return isNews;
    }

    /** Sends again from where the follower is. */
    private void startOver() {
        next = acknowledged;
        windowBytes = chunkBytes;
        repeated = 0;
        probes.clear();
        needlessProbes = 0;
        isIdle = true;
    }
}
