package dev.gyre.bench.bugs.log;

import dev.gyre.bench.bugs.support.Schedule;
import org.junit.jupiter.api.Test;

/** A schedule for each bug. A node sends a message again after a second. */
class LogExtraBugTest {
    @Test
    void offsetOfAnAcknowledgedRetryIsUsedAgain() {
        new Schedule<>(Msg.class, LogNode::new)
                .stallDisk(100, 1300, "n0")
                .send(200, "n1")
                .restart(1300, "n0")
                .send(1500, "n2")
                .exposes(LogExtraBug.PENDING_DUPLICATE_ACKNOWLEDGED);
    }
}
