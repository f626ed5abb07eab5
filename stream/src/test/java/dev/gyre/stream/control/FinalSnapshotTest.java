package dev.gyre.stream.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the end of a job whose output may follow its first final snapshot, such as one with lookups. */
class FinalSnapshotTest extends Coordinating {
    @BeforeEach
    void finishTheSource() {
        coordinator.repeatFinalSnapshot();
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
    void jobCompletesWithItsSecondFinalSnapshot() {
        endInput();
        commitWithOutput(1);
        assertThat(state.phase()).isEqualTo(JobPhase.RUNNING);
        commitWithOutput(2);
        assertThat(state.phase()).isEqualTo(JobPhase.COMPLETE);
    }

    @Test
    void generationThatIsRestoredFromAFinalSnapshotTakesTwoOfItsOwn() {
        endInput();
        commitWithOutput(1);
        report(1, new Report.Failed(1, "a failure during snapshot 2"));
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
}
