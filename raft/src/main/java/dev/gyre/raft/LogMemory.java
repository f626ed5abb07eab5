package dev.gyre.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * What the logs of all groups of a node hold in memory: one bound for all, as the heap is one. From an eighth of the node's memory on, the groups with the longest logs are asked for snapshots, long
 * before they would be for their own sake; from a half on nothing more is taken into any log here.
 */
final class LogMemory {
    private static final int ASKED_SHARE = 8;
    private static final int FULL_SHARE = 2;

    /** A snapshot takes several syncs, which queue before those of the logs: with many more at a time, leaders would take the disk for stalled. */
    private static final int ASKED_AT_A_TIME = 16;

    /** A service that does not answer holds up the others no longer than this. */
    private static final long PATIENCE_NANOS = 1_000_000_000;

    private final long askedBytes;
    private final long maxBytes;
    private long bytes;

    private final List<Share> shares = new ArrayList<>();

    /** Those that were asked, and hold no less yet. */
    private final List<Share> awaited = new ArrayList<>();

    /** What a group holds. */
    final class Share {
        private final LongConsumer giveUp;
        private long held;
        /** As much of it was there when it was asked last. */
        private long asked;

        private long askedNanos;

        private Share(LongConsumer giveUp) {
            this.giveUp = giveUp;
        }

        /** It holds so much now. */
        void hold(long now) {
            if (now < held) {
                awaited.remove(this);
            }
            bytes += now - held;
            held = now;
            asked = Math.min(asked, now);
        }
    }

    /** @param memoryBytes of the node; see {@link dev.gyre.core.NodeContext#memoryBytes} */
    LogMemory(long memoryBytes) {
        this.askedBytes = memoryBytes / ASKED_SHARE;
        this.maxBytes = memoryBytes / FULL_SHARE;
    }

    long bytes() {
        return bytes;
    }

    long maxBytes() {
        return maxBytes;
    }

    /**
     * While so much is appended, each of many equally busy groups takes three snapshots: it is asked when it holds twice the average. Two of them make a segment useless.
     */
    long turnoverBytes() {
        return 3 * 2 * askedBytes;
    }

    boolean isFull() {
        return bytes >= maxBytes;
    }

    /**
     * For one more group.
     *
     * @param giveUp asks it for a snapshot, and to keep no more of the log behind that than so many bytes
     */
    Share share(LongConsumer giveUp) {
        var share = new Share(giveUp);
        shares.add(share);
        return share;
    }

    /** Asks the group whose log has grown most since it was asked last, if all together hold much. */
    void relieve(LongSupplier clock) {
        if (bytes < askedBytes) {
            return;
        }
        long nowNanos = clock.getAsLong();
        awaited.removeIf(share -> nowNanos - share.askedNanos >= PATIENCE_NANOS);
        if (awaited.size() >= ASKED_AT_A_TIME) {
            return;
        }
        Share longest = null;
        long most = askedBytes / (2L * shares.size()); // less is not worth a snapshot
        for (var share : shares) {
            if (share.held - share.asked > most) {
                longest = share;
                most = share.held - share.asked;
            }
        }
        if (longest != null) {
            longest.asked = longest.held;
            longest.askedNanos = nowNanos;
            awaited.remove(longest);
            awaited.add(longest);
            longest.giveUp.accept(askedBytes / (4L * shares.size()));
        }
    }
}
