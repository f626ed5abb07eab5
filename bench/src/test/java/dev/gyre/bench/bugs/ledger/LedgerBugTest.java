package dev.gyre.bench.bugs.ledger;

import static dev.gyre.bench.bugs.support.Schedule.END;

import dev.gyre.bench.bugs.support.Schedule;
import org.junit.jupiter.api.Test;

/** A schedule for each bug. The first ledger belongs to broker0, and is on the first three bookies. */
class LedgerBugTest {
    private final Schedule<Msg> schedule =
            new Schedule<>(Msg.class, LedgerApplication.APPLICATION).append(100, "broker0", 0);

    @Test
    void entryIsConfirmedAfterItsLedgerIsClosed() {
        suspectTheOwner()
                .hold(1500, 1800, "broker0>bookie1")
                .hold(1500, END, "broker0>bookie2")
                .append(1550, "broker0", 0)
                .readLists(1600, "broker1", 1)
                .cut(1600, 1690, "broker1>bookie1")
                .hold(1600, 1700, "bookie2>broker1")
                .hold(1690, 1900, "bookie0>broker1")
                .readLists(2200, "broker1", 0)
                .exposes(LedgerBug.RECOVERY_READ_UNFENCED);
    }

    @Test
    void recoveryMissesAnEntryOfTheUnstoredEnsemble() {
        suspectTheOwner()
                .hold(350, END, "broker0>bookie0")
                .hold(350, END, "broker0>metadata0")
                .append(400, "broker0", 0)
                .hold(1450, END, "broker0>bookie2")
                .append(1500, "broker0", 0)
                .hold(1600, 2000, "bookie1>broker1")
                .readLists(1700, "broker1", 0)
                .exposes(LedgerBug.ENSEMBLE_USED_BEFORE_STORED);
    }

    @Test
    void stoppedBookieBlocksRecovery() {
        schedule.stop(400, END, "bookie0")
                .restart(500, "broker0")
                .readLists(800, "broker0", 0)
                .isBlockedBy(LedgerBug.RECOVERY_AWAITS_ALL);
    }

    /** Makes broker1 take over with its first transaction after 1,600 ms. */
    private Schedule<Msg> suspectTheOwner() {
        return schedule.hold(450, END, "broker1>broker0").readLists(500, "broker1", 1);
    }
}
