package dev.gyre.raft.core;

/**
 * A snapshot on its way to one follower. Several chunks are under way, or a long link would carry one chunk in the time of an answer. The follower takes them in
 * order, and answers each with the offset that it wants next; so where one is lost, answers repeat themselves, and all is sent again from there.
 */
final class SnapshotTransfer {
    /** Fills a link of 100 MB/s and 80 ms. More would have to be read from the disk, and buffered, at once. */
    private static final long WINDOW_MAX_BYTES = 8 << 20;

    /** Fewer may come of chunks that overtook each other. */
    private static final int REPEATED_ANSWERS = 3;

    private final Snapshot snapshot;
    private final long chunkBytes;
    /** Grows with each answer, so that no more is sent at a time than twice what has just arrived. */
    private long windowBytes;

    private long acknowledged;
    private long next;
    private int repeated;
    /** Nothing is under way: something must be, even of an empty snapshot. */
    private boolean isIdle = true;
    /** The first chunk without an answer was sent once more: the answer tells whether those behind it are there. */
    private boolean wasRepeated;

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

    /** The first chunk without an answer once more: it was lost, or the follower is slow. */
    ChunkToSend repeat(String from, String to, long term) {
        wasRepeated = true;
        int length = (int) Math.min(chunkBytes, snapshot.sizeBytes() - acknowledged);
        return new ChunkToSend(from, to, term, snapshot, acknowledged, length);
    }

    /** The follower has the first {@code offset} bytes, and wants what follows. Says whether that is news. */
    boolean acknowledged(long offset) {
        boolean isNews = offset > acknowledged;
        if (isNews) {
            windowBytes = Math.min(Math.max(WINDOW_MAX_BYTES, chunkBytes), windowBytes + offset - acknowledged);
            acknowledged = offset;
            next = Math.max(next, offset);
            repeated = 0;
            if (wasRepeated && offset < next) {
                startOver();
            }
            wasRepeated = false;
        } else if (offset < acknowledged) {
            acknowledged = offset; // it has started anew
            startOver();
        } else if (++repeated == REPEATED_ANSWERS) {
            startOver();
        }
        return isNews;
    }

    /** Sends again from where the follower is. */
    private void startOver() {
        next = acknowledged;
        windowBytes = chunkBytes;
        repeated = 0;
        isIdle = true;
    }
}
