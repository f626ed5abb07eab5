package dev.gyre.stream.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests a coordinator that begins a snapshot every second. */
class PeriodicSnapshotTest extends Coordinating {
    PeriodicSnapshotTest() {
        super(new ControlSettings(
                2,
                SETTINGS.heartbeatTimeout(),
                SETTINGS.solicitInterval(),
                Optional.of(Duration.ofSeconds(1)),
                SETTINGS.snapshotTimeout(),
                SETTINGS.rescaleTimeout(),
                SETTINGS.retryDelay(),
                SETTINGS.maxSnapshots()));
    }

    @Test
    void jobCompletesAlthoughItsSinksTakeLongerThanTheIntervalToCommit() {
        run();
        report(1, new Report.PartitionsListed(1, "in", List.of(), true));
        report(1, new Report.Ended(1, state.version()));
        report(2, new Report.Ended(1, state.version()));
        taken(1, 1, 2);

        waitSeconds(3, 1, 2);
        report(1, new Report.Shown(1, 1));
        assertThat(state.phase()).isEqualTo(JobPhase.RUNNING);
        report(2, new Report.Shown(1, 1));

        assertThat(state.phase()).isEqualTo(JobPhase.COMPLETE);
    }

    @Test
    void coordinatorWakesWhenTheFailedSnapshotAfterARescaleMayBeRetried() {
        run();
        alive(3);
        ask(new Request.RescaleTo("grow", 3));
        List.of(1, 2, 3).forEach(worker -> report(worker, new Report.RescaleDone(1, 2)));
        report(3, new Report.SnapshotFailed(1, 1, "the leader of the store has changed"));

        long wakeAt = step(new ControlInput.Tick()).wakeAt();

        assertThat(coordinator.step(new ControlInput.Tick(), wakeAt).propose())
                .contains(new ControlEntry.BeginSnapshot(2, 1, 2, Optional.empty()));
    }
}
