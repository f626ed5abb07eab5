package dev.gyre.bench.bugs.paxos;

import static dev.gyre.bench.bugs.support.Schedule.END;

import dev.gyre.bench.bugs.support.Schedule;
import org.junit.jupiter.api.Test;

/** A schedule for each bug, with the timing of {@link PaxosBugTest}. */
class PaxosExtraBugTest {
    @Test
    void twoChangesOfOneValueSucceed() {
        new Schedule<>(Msg.class, PaxosNode::new)
                .write(100, "n0", 1)
                .cut(200, END, "n0>n2", "n2>n0")
                .cas(200, "n0", 1, 2)
                .hold(215, 400, "n0>n1")
                .cas(250, "n2", 1, 3)
                .read(1000, "n1")
                .exposes(PaxosExtraBug.PROMISE_PRUNED);
    }
}
