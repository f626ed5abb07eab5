package dev.gyre.bench.bugs.vr;

import dev.gyre.bench.bugs.support.Schedule;
import org.junit.jupiter.api.Test;

/** A schedule for each bug. The primaries are n1, n2 and n0 in turn, and send heartbeats at multiples of 100 ms. */
class VrBugTest {
    private final Schedule<Msg> schedule = new Schedule<>(Msg.class, VrNode::new).write(220, "n1", 1);

    @Test
    void interruptedStateTransferLosesAWrite() {
        schedule.write(320, "n1", 2)
                .restart(360, "n1")
                .isolateWhenSending("n2", Msg.NewState.class)
                .read(2000, "n0")
                .exposes(VrBug.TRUNCATION_BEFORE_TRANSFER);
    }

    @Test
    void restartedPrimaryReusesAPosition() {
        schedule.stallDisk(310, 360, "n1")
                .write(320, "n1", 2)
                .restart(360, "n1")
                .read(600, "n1")
                .exposes(VrBug.PRIMARY_RESUMES_VIEW);
    }

    @Test
    void restartedBackupHelpsTheOldPrimary() {
        schedule.cut(300, Schedule.END, "n1>n2", "n2>n1")
                .cut(300, 650, "n0>n1")
                .cut(625, 900, "n2>n0")
                .restart(630, "n0")
                .write(700, "n1", 2)
                .isolate(800, Schedule.END, "n1")
                .read(1300, "n2")
                .exposes(VrBug.VIEW_CHANGE_FORGOTTEN);
    }

    @Test
    void formerPrimaryExecutesItsUncommittedEntry() {
        schedule.isolate(300, 1000, "n1")
                .write(320, "n1", 2)
                .write(800, "n2", 3)
                .read(1300, "n1")
                .read(1600, "n2")
                .exposes(VrBug.UNCOMMITTED_TAIL_KEPT);
    }

    @Test
    void writeThatIsDurableAtAMinorityIsLost() {
        schedule.stallDisk(310, 360, "n1")
                .cut(310, 360, "n1>n2")
                .write(320, "n1", 2)
                .isolate(350, Schedule.END, "n0")
                .restart(360, "n1")
                .read(1000, "n2")
                .exposes(VrBug.OWN_COPY_COUNTED_EARLY);
    }
}
