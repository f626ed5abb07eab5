package dev.gyre.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * What the logs of all groups of a node hold in memory: one bound for all, as the heap is one. From an eighth of the node's memory on, the groups with the longest logs are asked for snapshots, long
 * before they would be for their own sake; from a half on nothing more is taken into any log here.
 */
final class LogMemoryBudget {
    private static final int ASKED_SHARE = 8;
    private static final int FULL_SHARE = 2;

    /** A large snapshot takes several syncs, which queue before those of the logs: with many more at a time, leaders would take the disk for stalled. */
    private static final int ASKED_AT_A_TIME = 16;

    /** Of a group's share, for followers that lag. These are bytes of entries, which take two to three times as much memory. */
    private static final int RETAINED_SHARE = 8;

    private static final int SHARES_A_CANDIDATE = 16;

    /** A service that does not answer holds up the others no longer than this. */
    private static final long PATIENCE_NANOS = 1_000_000_000;

    private static final Comparator<Share> MOST_GROWN_FIRST =
            Comparator.comparingLong(Share::grown).reversed();

    private final long askedBytes;
    private final long maxBytes;
    private long bytes;

    private final List<Share> shares = new ArrayList<>();

    /** The next to be asked. Finding them takes a look at all, so several are found at once. */
    private final ArrayDeque<Share> candidates = new ArrayDeque<>();

    /** Those that were asked and hold no less yet, oldest first. */
    private final LinkedHashSet<Share> awaited = new LinkedHashSet<>();

    /** What their snapshots will free. */
    private long awaitedBytes;

    /** Those among them whose snapshots may need syncs of their own. */
    private final LinkedHashSet<Share> costly = new LinkedHashSet<>();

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
                stopAwaiting();
            }
            bytes += now - held;
            held = now;
            asked = Math.min(asked, now);
        }

        /** Its snapshot is synced with the log, so it need not keep others from being asked. */
        void tookCheapSnapshot() {
            costly.remove(this);
        }

        private long grown() {
            return held - asked;
        }

        private void ask(long nowNanos) {
            stopAwaiting();
            asked = held;
            askedNanos = nowNanos;
            awaited.add(this);
            costly.add(this);
            awaitedBytes += asked;
            giveUp.accept(askedBytes / ((long) RETAINED_SHARE * shares.size()));
        }

        private void stopAwaiting() {
            if (awaited.remove(this)) {
                costly.remove(this);
                awaitedBytes -= asked;
            }
        }
    }

    /** @param memoryBytes of the node; see {@link dev.gyre.core.NodeContext#memoryBytes} */
    LogMemoryBudget(long memoryBytes) {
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
     * While so many bytes are appended, each of many equally busy groups takes three snapshots: it is asked when it holds twice the average, and an entry counts at least twice its size. Two snapshots make a segment useless.
     */
    long turnoverBytes() {
        return 3 * askedBytes;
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

    /** Asks the groups whose logs have grown most since they were asked last, until their snapshots will free enough. */
    void relieve(LongSupplier clock) {
        if (bytes < askedBytes) {
            return;
        }
        long nowNanos = clock.getAsLong();
        while (!awaited.isEmpty() && nowNanos - awaited.getFirst().askedNanos >= PATIENCE_NANOS) {
            awaited.getFirst().stopAwaiting();
        }
        while (bytes - awaitedBytes >= askedBytes && costly.size() < ASKED_AT_A_TIME && findCandidates()) {
            candidates.removeFirst().ask(nowNanos);
        }
    }

    /** Returns whether there is one. */
    private boolean findCandidates() {
        long least = askedBytes / (2L * shares.size()); // less is not worth a snapshot
        candidates.removeIf(share -> share.grown() <= least);
        if (candidates.isEmpty()) {
            shares.stream()
                    .filter(share -> share.grown() > least)
                    .sorted(MOST_GROWN_FIRST)
                    .limit(Math.ceilDiv(shares.size(), SHARES_A_CANDIDATE))
                    .forEach(candidates::add);
        }
        return !candidates.isEmpty();
    }
}
