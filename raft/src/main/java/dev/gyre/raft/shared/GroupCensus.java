package dev.gyre.raft.shared;

/**
 * The number of groups on a node, and of those that are busy or behind. Several optimizations pay off only with many
 * groups, and this class decides when they apply. The shared heartbeats, the journal and sleeping stay on when groups
 * are removed, because files and peers have come to depend on them.
 */
public final class GroupCensus {
    /** With fewer groups, separate logs are faster than a journal, because each batch is written only once. */
    public static final int MANY_GROUPS = 8;

    /** With fewer groups, the operator may have placed the leaders deliberately, so they are not moved. */
    public static final int BALANCED_GROUPS = 32;

    private final int manyGroups;
    private int groups;
    private int peakGroups;
    private int busyGroups;
    private int backloggedGroups;

    /** @param manyGroups the number of groups that counts as many; {@link #MANY_GROUPS} except in tests */
    public GroupCensus(int manyGroups) {
        this.manyGroups = manyGroups;
    }

    public void addGroup() {
        groups++;
        peakGroups = Math.max(peakGroups, groups);
    }

    public void removeGroup() {
        groups--;
    }

    public int groups() {
        return groups;
    }

    /** Returns whether there has been more than one group, so that heartbeats and folder syncs can be combined. */
    public boolean hasSeveralGroups() {
        return peakGroups > 1;
    }

    /** Returns whether there have been enough groups to write through a shared journal and to let idle groups sleep. */
    public boolean hasManyGroups() {
        return peakGroups >= manyGroups;
    }

    /** Returns whether there are enough groups to spread their leaders over the nodes. */
    public boolean balancesLeaders() {
        return groups >= BALANCED_GROUPS;
    }

    /** Adjusts the number of groups that this node leads and that have uncommitted proposals. */
    public void addBusyGroups(int delta) {
        busyGroups += delta;
    }

    public boolean hasManyBusyGroups() {
        return busyGroups >= manyGroups;
    }

    /** Adjusts the number of groups that have more events to deliver than fit into one round. */
    public void addBackloggedGroups(int delta) {
        backloggedGroups += delta;
    }

    public int backloggedGroups() {
        return backloggedGroups;
    }
}
