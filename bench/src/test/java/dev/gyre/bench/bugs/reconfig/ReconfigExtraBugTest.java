package dev.gyre.bench.bugs.reconfig;

import static dev.gyre.bench.bugs.support.Schedule.END;

import dev.gyre.bench.bugs.support.Schedule;
import org.junit.jupiter.api.Test;

/** A schedule for each bug, with the timing of {@link ReconfigBugTest}. */
class ReconfigExtraBugTest {
    @Test
    void lateRejectionMakesAFollowerDropCommittedEntries() {
        // The first of the three later writes completes the 16 entries of a snapshot. n1 misses it and rejects the
        // others.
        new Schedule<>(Msg.class, ReconfigNode::new)
                .write(560, "n0", 1)
                .fill(700, "n0", 13)
                .write(1302, "n0", 2)
                .cut(1311, 1313, "n0>n1")
                .cut(1313, END, "n0>n2")
                .hold(1315, 1355, "n2>n0")
                .fill(1304, "n0", 1)
                .cas(1308, "n0", 2, 3)
                .hold(1326, 1360, "n1>n0")
                .stallDisk(1330, 1365, "n1")
                .cut(1372, END, "n0>n1")
                .isolate(1400, END, "n0")
                .read(2500, "n1")
                .exposes(ReconfigExtraBug.MATCHING_SNAPSHOT_INSTALLED);
    }

    @Test
    void twoLeadersRemoveDifferentVoters() {
        new Schedule<>(Msg.class, ReconfigNode::new, 4)
                .write(560, "n0", 1)
                .isolate(700, 1600, "n0")
                .cut(700, END, "n0>n1", "n1>n0", "n0>n3", "n3>n0", "n2>n3", "n3>n2")
                .cutWhenSending("n1>n2", Msg.Append.class)
                .write(2500, "n1", 2)
                .read(2800, "n0")
                .exposes(ReconfigExtraBug.CHANGE_BEFORE_FIRST_COMMIT);
    }

    @Test
    void formerLeaderIsElectedByTheVotersOfATruncatedEntry() {
        new Schedule<>(Msg.class, ReconfigNode::new, 4)
                .write(560, "n0", 1)
                .isolate(700, 1550, "n0")
                .cut(1700, END, "n0>n1", "n1>n0", "n0>n3", "n3>n0", "n2>n1", "n1>n2", "n2>n3", "n3>n2")
                .write(2500, "n0", 2)
                .read(2800, "n1")
                .exposes(ReconfigExtraBug.TRUNCATED_VOTERS_KEPT);
    }
}
