package dev.gyre.bench.bugs.percolator;

import dev.gyre.bench.bugs.support.Schedule;
import org.junit.jupiter.api.Test;

/** A schedule for each bug, with the timing of {@link PercolatorBugTest}. */
class PercolatorExtraBugTest {
    @Test
    void retryReportsOutdatedReads() {
        new Schedule<>(Msg.class, PercolatorNode::new)
                .readAndAppend(200, "n0", 1)
                .hold(245, 1100, "n0>n1")
                .append(700, "n2", 1)
                .readLists(2000, "n0", 1)
                .exposes(PercolatorExtraBug.RETRY_AFTER_LOST_LOCK);
    }
}
