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
}
