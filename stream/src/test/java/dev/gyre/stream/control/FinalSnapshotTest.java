package dev.gyre.stream.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the snapshots that a job takes at the end of its input. */
class FinalSnapshotTest extends Coordinating {
    @BeforeEach
    void finishTheSource() {
        run();
        report(1, new Report.PartitionsListed(1, "in", List.of(), true));
    }

    private void fromBoth(Report report) {
        report(1, report);
        report(2, report);
    }

    private void endInput() {
        fromBoth(new Report.Ended(state.generation(), state.version()));
    }

    private void commitWithOutput(long snapshot) {
        taken(snapshot, 1, 2);
        assertThat(state.lastCommitted().map(CommittedSnapshot::snapshot)).contains(snapshot);
        fromBoth(new Report.Shown(state.generation(), snapshot));
    }

    @Test
    void jobWhoseOutputMayFollowItsFirstFinalSnapshotCompletesWithItsSecond() {
        coordinator.repeatFinalSnapshot();
        endInput();
        commitWithOutput(1);
        assertThat(state.phase()).isEqualTo(JobPhase.RUNNING);
        commitWithOutput(2);
        assertThat(state.phase()).isEqualTo(JobPhase.COMPLETE);
    }

    @Test
    void generationThatIsRestoredFromAFinalSnapshotTakesTwoOfItsOwn() {
        coordinator.repeatFinalSnapshot();
        endInput();
        commitWithOutput(1);
        report(1, new Report.Failed(1, "a failure during snapshot 2", Optional.empty()));
        waitSeconds(3, 1, 2);
        assertThat(state.generation()).isEqualTo(2);
        fromBoth(new Report.Ready(2));

        ask(new Request.SnapshotNow("while the restored lookups are unanswered"));
        commitWithOutput(3);
        endInput();

        assertThat(state.phase()).isEqualTo(JobPhase.RUNNING);
        commitWithOutput(4);
        assertThat(state.phase()).isEqualTo(JobPhase.COMPLETE);
    }

    @Test
    void failedSnapshotAfterARescaleThatFollowsTheFinalSnapshotIsRetried() {
        endInput();
        taken(1, 1, 2);
        alive(3);
        ask(new Request.RescaleTo("grow", 3));
        for (int worker : List.of(1, 2, 3)) {
            report(worker, new Report.RescaleDone(1, 2));
        }
        report(3, new Report.SnapshotFailed(1, 2, "the disk is full"));
        for (int worker : List.of(1, 2, 3)) {
            report(worker, new Report.Ended(1, 2));
        }
        fromBoth(new Report.Shown(1, 1));

        waitSeconds(3, 1, 2, 3);

        assertThat(proposed.getLast()).isEqualTo(new ControlEntry.BeginSnapshot(3, 1, 2, Optional.empty()));
        taken(3, 1, 2, 3);
        for (int worker : List.of(1, 2, 3)) {
            report(worker, new Report.Shown(1, 3));
        }
        assertThat(state.phase()).isEqualTo(JobPhase.COMPLETE);
    }
}
