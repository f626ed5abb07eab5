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
    /** Saturates a link of 100 MB/s with a round trip of 80 ms. A larger window would only need more buffering. */
    private static final long WINDOW_MAX_BYTES = 8 << 20;

    /** The number of duplicate acknowledgements that indicates a loss. Fewer can result from reordering. */
    private static final int REPEATED_ANSWERS = 3;

    /** The leader waits at most sixteen times as long as usual before it probes. */
    private static final int TIMEOUT_DOUBLINGS_MAX = 4;

    /** If this many probes are unanswered, the oldest is taken to be lost. */
    private static final int PROBES_MAX = 4;

    private final Snapshot snapshot;
    private final long chunkBytes;
    /** Starts at one chunk and grows by the acknowledged bytes, like TCP's slow start. */
    private long windowBytes;

    private long acknowledged;
    private long next;
    private int repeated;
    /** True if nothing has been sent since the last (re)start. Even an empty snapshot needs one chunk. */
    private boolean isIdle = true;

    /** For each unanswered probe, the number of bytes that had been sent before it. */
    private final ArrayDeque<Long> probes = new ArrayDeque<>();

    /** Probes since the last loss. Each doubles the time to the next, as the follower is evidently slow. */
    private int needlessProbes;

    private int lastChunkCount;

    SnapshotTransfer(Snapshot snapshot, long chunkBytes) {
        this.snapshot = snapshot;
        this.chunkBytes = chunkBytes;
        this.windowBytes = chunkBytes;
    }

    Snapshot snapshot() {
        return snapshot;
    }

    /** Returns the number of bytes that the follower has acknowledged. */
    long acknowledgedBytes() {
        return acknowledged;
    }

    /** Returns how often the last chunk has been sent. */
    int lastChunkCount() {
        return lastChunkCount;
    }

    boolean maySend() {
        return isIdle || (next < snapshot.sizeBytes() && next - acknowledged < windowBytes);
    }

    boolean hasStarted() {
        return !isIdle;
    }

    /** Returns the next chunk, and records it as sent. */
    ChunkToSend send(String from, String to, long term) {
        int length = (int) Math.min(chunkBytes, snapshot.sizeBytes() - next);
        var chunk = new ChunkToSend(from, to, term, snapshot, next, length);
        next += length;
        lastChunkCount += next == snapshot.sizeBytes() ? 1 : 0;
        isIdle = false;
        return chunk;
    }

    /** Returns how long the follower may be silent before it is probed. */
    long probeTimeoutNanos(long usualNanos) {
        return usualNanos << Math.min(needlessProbes, TIMEOUT_DOUBLINGS_MAX);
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

    /** Records that the follower has the first {@code offset} bytes, and returns whether that is progress. */
    boolean acknowledged(long offset) {
        boolean isProgress = offset > acknowledged;
        if (isProgress) {
            windowBytes = Math.min(Math.max(WINDOW_MAX_BYTES, chunkBytes), windowBytes + offset - acknowledged);
            acknowledged = offset;
            next = Math.max(next, offset);
            repeated = 0;
        } else if (offset < acknowledged) {
            acknowledged = offset; // the follower has restarted the transfer
            startOver();
        } else if (probes.isEmpty() ? ++repeated == REPEATED_ANSWERS : offset < probes.removeFirst()) {
            startOver();
        }
        return isProgress;
    }

    /** Resumes from the acknowledged offset with a window of one chunk. */
    private void startOver() {
        next = acknowledged;
        windowBytes = chunkBytes;
        repeated = 0;
        probes.clear();
        needlessProbes = 0;
        isIdle = true;
    }
}
