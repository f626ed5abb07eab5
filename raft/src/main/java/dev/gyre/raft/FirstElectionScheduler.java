package dev.gyre.raft;

import java.util.LinkedHashMap;
import java.util.List;

/**
 * When the groups of a node campaign for the first time. Nodes that start with many groups would all stand for all of them in one moment, and be too busy to win any. So each group has its own order of its members: the
 * first one campaigns soon, and the next only when nobody leads after a while. That spreads the lead over the nodes, too. And a node begins few campaigns at a time: the next when one is decided, however long its disk and
 * its processor take for it.
 */
final class FirstElectionScheduler {
    /** Enough that they share syncs, and few enough that each is decided within an election timeout. */
    private static final int AT_A_TIME = 32;

    /** Between two groups that may begin, or ask again. */
    private static final long APART_NANOS = 500_000;

    /** For the one that is next in a group, and for a campaign that holds others up: several elections long. */
    private static final long PATIENCE_NANOS = 1_000_000_000;

    /** Spreads names that differ in a digit. */
    private static final int MIXED = 0x9E3779B9;

    /** When those began that are not decided, the oldest first. */
    private final LinkedHashMap<String, Long> underWay = new LinkedHashMap<>();

    private long latestNanos;

    /** How long a group waits that starts now. */
    long waitNanos(String group, String self, List<String> voters, long nowNanos) {
        return nextNanos(nowNanos) + place(group, self, voters) * PATIENCE_NANOS;
    }

    private long nextNanos(long nowNanos) {
        latestNanos = nowNanos + Math.max(0, latestNanos + APART_NANOS - nowNanos);
        return latestNanos - nowNanos;
    }

    /** A group would begin now: returns how long it has to wait before it asks again; 0 if it may begin. */
    long begin(String group, long nowNanos) {
        var oldest = underWay.firstEntry();
        if (oldest != null && nowNanos - oldest.getValue() > PATIENCE_NANOS) {
            underWay.pollFirstEntry();
        }
        if (underWay.size() >= AT_A_TIME) {
            return Math.max(1, nextNanos(nowNanos));
        }
        underWay.put(group, nowNanos);
        return 0;
    }

    /** Somebody leads a group. */
    void decided(String group) {
        underWay.remove(group);
    }

    /** Which of its voters a node is, if they are counted from one that the group's name decides. */
    static int place(String group, String self, List<String> voters) {
        int at = voters.indexOf(self);
        int first = ((group.hashCode() * MIXED) >>> 16) % Math.max(1, voters.size());
        return at < 0 ? 0 : Math.floorMod(at - first, voters.size());
    }
}
