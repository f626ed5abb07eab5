package dev.gyre.bench.bugs.twophase;

import dev.gyre.bench.bugs.support.Schedule;
import org.junit.jupiter.api.Test;

/** A schedule for each bug. Key 1 is on n1 and key 2 on n2. The two phases reach them after 10 and 30 ms. */
class TwoPhaseBugTest {
    private final Schedule<Msg> schedule = new Schedule<>(Msg.class, TwoPhaseNode::new);

    @Test
    void readerThatLostItsLockSeesHalfATransaction() {
        schedule.readLists(200, "n0", 1, 2)
                .hold(200, 600, "n0>n2")
                .restart(250, "n1")
                .append(300, "n1", 1, 2)
                .readLists(1000, "n0", 1, 2)
                .exposes(TwoPhaseBug.READ_LOCKS_NOT_RECOVERED);
    }

    @Test
    void inquiryDuringASlowSyncAbortsACommit() {
        schedule.stallDisk(190, 700, "n0")
                .append(200, "n0", 1, 2)
                .readLists(1000, "n0", 1, 2)
                .exposes(TwoPhaseBug.ABORT_PRESUMED_DURING_SYNC);
    }

    @Test
    void participantAbortsACommitThatBothHaveForgotten() {
        schedule.append(200, "n0", 1)
                .stallDisk(225, 300, "n1")
                .restart(300, "n1")
                .readLists(1000, "n0", 1)
                .exposes(TwoPhaseBug.COMMIT_ACKNOWLEDGED_EARLY);
    }

    @Test
    void lostDecisionCommitsHalfATransaction() {
        schedule.stallDisk(190, 290, "n0")
                .append(200, "n0", 1, 2)
                .cut(215, 300, "n0>n2")
                .restart(290, "n0")
                .readLists(1000, "n0", 1, 2)
                .exposes(TwoPhaseBug.DECISION_SENT_BEFORE_SYNC);
    }

    @Test
    void reusedNumberCommitsAnEarlierTransaction() {
        schedule.append(200, "n0", 1)
                .restart(215, "n0")
                .append(260, "n0", 1)
                .readLists(1000, "n0", 1)
                .exposes(TwoPhaseBug.NUMBER_REUSED);
    }
}
