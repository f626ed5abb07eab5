package dev.gyre.raft.core;

/** The appends that were sent to one follower and are not acknowledged yet. */
final class InFlightAppends {
    /** The last index and the size of each append, oldest first. */
    private final LongPairQueue appends = new LongPairQueue();

    private final int maxCount;
    private final long maxBytes;
    private long bytes;

    InFlightAppends(Limits limits) {
        maxCount = limits.maxInFlightMessages();
        maxBytes = limits.maxInFlightBytes();
    }

    boolean isEmpty() {
        return appends.isEmpty();
    }

    /**
     * Returns whether another append may be sent. It may exceed the byte limit, or a large entry could never be sent.
     */
    boolean hasRoom() {
        return appends.size() < maxCount && bytes < maxBytes;
    }

    long bytes() {
        return bytes;
    }

    void add(long lastIndex, long size) {
        appends.add(lastIndex, size);
        bytes += size;
    }

    /** Removes the appends that end at or before {@code index}. */
    void acknowledged(long index) {
        while (!appends.isEmpty() && appends.key(0) <= index) {
            bytes -= appends.removeFirst();
        }
    }

    void clear() {
        appends.clear();
        bytes = 0;
    }
}
