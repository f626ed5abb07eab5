package dev.gyre.raft.shared;

import java.util.LinkedHashMap;
import java.util.List;

/**
 * The schedule for the first elections of a node's groups.
 *
 * <p>Nodes that start with many groups would otherwise campaign for all of them at the same moment, and be too busy to
 * win any. So each group ranks its voters in an order derived from its name. The first voter campaigns soon, and each
 * further one only if there is still no leader after a while. This also spreads the leaders over the nodes. In
 * addition, a node runs only a few campaigns at a time and starts the next when one is decided, which adapts the pace
 * to its disk and processor.
 */
public final class FirstElectionScheduler {
    /** Enough campaigns to share fsyncs, and few enough that each is decided within an election timeout. */
    private static final int CONCURRENT_MAX = 32;

    /** The spacing between two groups that start a campaign or retry. */
    private static final long SPACING_NANOS = 500_000;

    /** The time for several elections. After it, the next voter campaigns and an undecided campaign frees its slot. */
    private static final long TIMEOUT_NANOS = 1_000_000_000;

    /** The golden ratio multiplier, which scatters names that differ in one digit. */
    private static final int HASH_MULTIPLIER = 0x9E3779B9;

    private final GroupCensus census;

    /** The start times of the undecided campaigns by group, oldest first. */
    private final LinkedHashMap<String, Long> campaigns = new LinkedHashMap<>();

    private long lastSlotNanos;

    FirstElectionScheduler(GroupCensus census) {
        this.census = census;
    }

    /** Returns how long a group that starts now has to wait before it may campaign; 0 on a node with few groups. */
    public long initialDelayNanos(String group, String self, List<String> voters, long nowNanos) {
        return census.balancesLeaders() ? nextSlotDelayNanos(nowNanos) + rank(group, self, voters) * TIMEOUT_NANOS : 0;
    }

    private long nextSlotDelayNanos(long nowNanos) {
        lastSlotNanos = nowNanos + Math.max(0, lastSlotNanos + SPACING_NANOS - nowNanos);
        return lastSlotNanos - nowNanos;
    }

    /** Tries to start a group's campaign. Returns 0 if it may start, and otherwise the nanoseconds until a retry. */
    public long tryStart(String group, long nowNanos) {
        var oldest = campaigns.firstEntry();
        if (oldest != null && nowNanos - oldest.getValue() > TIMEOUT_NANOS) {
            campaigns.pollFirstEntry();
        }
        if (campaigns.size() >= CONCURRENT_MAX) {
            return Math.max(1, nextSlotDelayNanos(nowNanos));
        }
        campaigns.put(group, nowNanos);
        return 0;
    }

    /** Records that a group has a leader, which frees the slot of its campaign. */
    public void decided(String group) {
        campaigns.remove(group);
    }

    /** Returns whether {@code self} is the voter that campaigns first in a new group. */
    public static boolean isFirst(String group, String self, List<String> voters) {
        return voters.contains(self) && rank(group, self, voters) == 0;
    }

    /** Returns the position of {@code self} among the voters, counted from a voter chosen by the group's name. */
    private static int rank(String group, String self, List<String> voters) {
        int at = voters.indexOf(self);
        int first = ((group.hashCode() * HASH_MULTIPLIER) >>> 16) % Math.max(1, voters.size());
        return at < 0 ? 0 : Math.floorMod(at - first, voters.size());
    }
}
