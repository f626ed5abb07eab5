package dev.gyre.bench.bugs.paxos;

import dev.gyre.bench.bugs.support.Schedule;
import org.junit.jupiter.api.Test;

/** A schedule for each bug. The two phases of a round reach the other nodes 10 and 30 ms after its request. */
class PaxosBugTest {
    private final Schedule<Msg> schedule = new Schedule<>(Msg.class, PaxosNode::new).write(100, "n0", 1);

    @Test
    void forgottenPromiseLosesAWrite() {
        schedule.cut(200, Schedule.END, "n0>n2", "n2>n0")
                .write(200, "n0", 2)
                .hold(215, 400, "n0>n1")
                .read(250, "n2")
                .hold(265, 450, "n2>n1")
                .restart(300, "n1")
                .read(600, "n2")
                .exposes(PaxosBug.PROMISE_NOT_PERSISTED);
    }

    @Test
    void readWithoutWriteBackReturnsAValueThatVanishes() {
        schedule.write(200, "n0", 2)
                .cut(215, 300, "n0>n1", "n0>n2")
                .read(800, "n0")
                .isolate(900, Schedule.END, "n0")
                .read(1000, "n1")
                .exposes(PaxosBug.READ_NOT_WRITTEN_BACK);
    }

    @Test
    void delayedAcceptReplacesANewerValue() {
        schedule.read(200, "n0")
                .hold(215, 500, "n0>n1")
                .write(250, "n2", 2)
                .cut(250, 265, "n2>n1")
                .cut(265, Schedule.END, "n2>n0")
                .isolate(400, Schedule.END, "n2")
                .read(800, "n0")
                .exposes(PaxosBug.ACCEPT_KEEPS_PROMISE);
    }

    @Test
    void delayedPromiseHidesAWrite() {
        schedule.cut(200, Schedule.END, "n0>n2", "n2>n0")
                .read(200, "n0")
                .hold(200, 1005, "n1>n0")
                .write(300, "n2", 2)
                .read(1000, "n0")
                .exposes(PaxosBug.STALE_PROMISE_COUNTED);
    }

    @Test
    void outdatedValueWinsAfterARestart() {
        schedule.isolate(200, 1000, "n0")
                .write(200, "n2", 2)
                .read(300, "n0")
                .read(850, "n0")
                .restart(900, "n0")
                .read(1100, "n0")
                .exposes(PaxosBug.BALLOTS_CONFUSED_AT_RESTART);
    }
}
