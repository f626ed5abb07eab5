package dev.gyre.raft.core;

/**
 * The settings for log compaction (thesis §5): when a group takes snapshots, and how it sends them. The log since the
 * last snapshot is held in memory, so these settings also bound the memory of a group.
 *
 * @param snapshotAfterBytes the size of the entries applied since the last snapshot above which the group requests a
 *     new one; positive. If twice the size of the last snapshot is more, that is the threshold instead, up to eight
 *     times this value
 * @param retainedBytes how much of the log that a snapshot covers stays in memory, so that a follower that lags
 *     slightly does not need the snapshot; at least 0
 * @param chunkBytes the number of snapshot bytes in one message; positive
 */
public record Compaction(long snapshotAfterBytes, long retainedBytes, int chunkBytes) {
    /**
     * The threshold grows with the snapshot, because a large state would otherwise be rewritten all the time. This
     * factor caps the growth, because the log since the snapshot is in memory.
     */
    private static final int GROWTH_MAX = 8;

    /**
     * Validates the settings.
     *
     * @throws IllegalArgumentException if a size is out of range
     */
    public Compaction {
        Limits.requirePositive("snapshotAfterBytes", snapshotAfterBytes);
        Limits.requirePositive("chunkBytes", chunkBytes);
        if (retainedBytes < 0) {
            throw new IllegalArgumentException("retainedBytes is " + retainedBytes + ": must not be negative");
        }
    }

    /** Returns the log size at which the next snapshot is due, given the size of the last one. */
    long dueAfterBytes(long lastSizeBytes) {
        return Math.max(snapshotAfterBytes, Math.min(2 * lastSizeBytes, GROWTH_MAX * snapshotAfterBytes));
    }

    /**
     * Returns the defaults: a snapshot after 32 MiB of log (up to 256 MiB for a large state), 8 MiB retained, and
     * chunks of 256 KiB.
     */
    public static Compaction defaults() {
        return new Compaction(32L << 20, 8L << 20, 256 << 10);
    }
}
