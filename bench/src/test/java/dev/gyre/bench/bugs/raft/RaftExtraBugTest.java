package dev.gyre.bench.bugs.raft;

import dev.gyre.bench.bugs.support.Schedule;
import org.junit.jupiter.api.Test;

/** A schedule for each bug. The election timeouts are random, so the schedules fit only some seeds. */
class RaftExtraBugTest {
    private final Schedule<Msg> schedule = new Schedule<>(Msg.class, RaftNode::new);

    @Test
    void laggingNodeElectsTwoLeaders() {
        schedule.stop(1, 1590, "n1")
                .restart(1000, "n0")
                .restart(1000, "n2")
                .cut(1000, 2000, "n0>n2", "n2>n0")
                .hold(1000, 1600, "n0>n1")
                .hold(1000, 1635, "n2>n1")
                .write(1700, "n0", 1)
                .write(1800, "n2", 2)
                .read(1900, "n0")
                .read(2850, "n1")
                .exposes(RaftExtraBug.VOTE_CLEARED_BY_LEADER);
    }

    @Test
    void formerLeaderCommitsItsOwnTail() {
        schedule.write(700, "n0", 1)
                .fill(750, "n0", 130)
                .isolate(900, 2000, "n0")
                .write(1000, "n0", 2)
                .read(2500, "n1")
                .exposes(RaftExtraBug.COMMIT_BEYOND_MATCH);
    }

    @Test
    void queuedWriteIsAppendedInTheNextTerm() {
        schedule.write(700, "n0", 1)
                .stallDisk(800, 1800, "n0")
                .fill(810, "n0", 1)
                .write(850, "n0", 2)
                .cut(900, 1800, "n0>n1", "n0>n2")
                .fill(2000, "n1", 1)
                .read(2500, "n1")
                .exposes(RaftExtraBug.ENTRY_IN_LATER_TERM);
    }
}
