package dev.gyre.bench.bugs.reconfig;

import dev.gyre.bench.bugs.support.PlantedBug;

/** Further bugs of {@link ReconfigNode}, which are held out. */
public enum ReconfigExtraBug implements PlantedBug.Extra<ReconfigBug> {
    /**
     * A follower installs any snapshot beyond its commit index, even if its log has that entry and later ones. A
     * delayed rejection makes the leader send a snapshot to a follower that has caught up meanwhile. The follower drops
     * entries that it has acknowledged, and the leader commits them and fails. The follower is elected, and a read
     * misses an acknowledged write.
     *
     * <p>Source: etcd-io/etcd#1763.
     */
    MATCHING_SNAPSHOT_INSTALLED,

    /**
     * A leader changes the voters before it has committed an entry of its term. Of four voters, the leader is cut off
     * and appends the removal of one. Its successor reaches only one follower, removes the old leader, and commits a
     * write with that follower. The old leader is elected by the fourth node, which completes a majority of its own
     * voters, and its reads miss the write.
     *
     * <p>Source: atomix/copycat#23.
     */
    CHANGE_BEFORE_FIRST_COMMIT,

    /**
     * A node keeps the voters of an entry that it has truncated. Of four voters, the leader is cut off and appends the
     * removal of one, which its successor overwrites. The nodes are then split in halves. The former leader is elected
     * by two of its three voters and commits a write, while the successor removes it and serves reads with the other
     * half.
     *
     * <p>Source: camunda/camunda#57393.
     */
    TRUNCATED_VOTERS_KEPT
}
