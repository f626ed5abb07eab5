package dev.gyre.bench.bugs.percolator;

import dev.gyre.bench.bugs.support.Schedule;
import org.junit.jupiter.api.Test;

/** A schedule for each bug. Key i is on node i. The prewrites of n0 arrive after 30 ms, its commit after 50 ms. */
class PercolatorBugTest {
    private final Schedule<Msg> schedule = new Schedule<>(Msg.class, PercolatorNode::new);

    @Test
    void latePrewriteCommitsHalfATransaction() {
        schedule.append(200, "n0", 1, 2)
                .hold(225, 800, "n0>n1")
                .readLists(1500, "n0", 1, 2)
                .exposes(PercolatorBug.ROLLBACK_NOT_RECORDED);
    }

    @Test
    void lostCommitReplyRollsBackHalfATransaction() {
        schedule.append(200, "n0", 1, 2)
                .cut(255, 300, "n1>n0")
                .cut(255, 1400, "n2>n1")
                .readLists(2000, "n0", 1, 2)
                .exposes(PercolatorBug.CLEANUP_AFTER_UNKNOWN_COMMIT);
    }

    @Test
    void lateRollbackDropsTheAppendOfAnotherTransaction() {
        schedule.append(200, "n0", 1, 2)
                .cut(225, 240, "n0>n1")
                .append(1165, "n1", 0, 2)
                .readLists(2000, "n0", 0, 2)
                .exposes(PercolatorBug.FOREIGN_LOCK_REMOVED);
    }

    @Test
    void repeatedTimestampReadsAnOldSnapshot() {
        schedule.stallDisk(190, 400, "n0")
                .append(200, "n1", 1)
                .restart(400, "n0")
                .readLists(600, "n1", 1)
                .exposes(PercolatorBug.RANGE_USED_BEFORE_SYNC);
    }

    @Test
    void overwrittenPrimaryRollsBackItsSecondary() {
        schedule.append(200, "n0", 1, 2)
                .cut(265, 300, "n0>n2")
                .append(300, "n1", 1)
                .readLists(1000, "n0", 1, 2)
                .exposes(PercolatorBug.OLDER_COMMIT_OVERLOOKED);
    }
}
