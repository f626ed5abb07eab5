package dev.gyre.bench.bugs.isr;

import static dev.gyre.bench.bugs.support.Schedule.END;

import dev.gyre.bench.bugs.support.Schedule;
import org.junit.jupiter.api.Test;

/** A schedule for each bug, with the timing of {@link IsrBugTest}. */
class IsrExtraBugTest {
    private final Schedule<Msg> schedule = new Schedule<>(Msg.class, IsrNode::new).write(630, "n0", 1);

    @Test
    void secondLeaderKeepsAnEntryThatTheThirdLacks() {
        // n2 misses the responses to its fetches, too briefly to disturb the controller's group.
        for (int at = 1000; at <= 1500; at += 100) {
            schedule.cut(at + 15, at + 25, "n1>n2");
        }
        schedule.fill(730, "n0", 1)
                .cut(735, END, "n0>n1")
                .isolate(765, END, "n0")
                .write(1250, "n1", 2)
                .read(2500, "n2")
                .exposes(IsrExtraBug.UNKNOWN_EPOCH_MATCHES);
    }
}
