package dev.gyre.stream.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.control.ControlInput.ProposalOutcome;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests how a coordinator reacts to a worker that has failed. */
class FailedWorkerTest extends Coordinating {
    @Test
    void failedWorkerStartsTheGenerationAnewAfterAWhile() {
        run();
        report(2, new Report.Failed(1, "thrown", Optional.empty()));
        assertThat(proposed).isEmpty();
        waitSeconds(2, 1, 2);
        assertThat(state.generation()).isEqualTo(2);
    }

    /** Delivers reports while the coordinator is still catching up, so that it sees them all at its next decision. */
    private void hearBeforeDeciding(Runnable reports) {
        step(new ControlInput.ProposalEnded(ProposalOutcome.UNKNOWN));
        reports.run();
        step(new ControlInput.ReadDone());
    }

    @Test
    void rescaleInWhichAWorkerFailsIsGivenUpWithItsReason() {
        run();
        alive(3);
        ask(new Request.RescaleTo("grow", 3));
        hearBeforeDeciding(() -> {
            report(2, new Report.Failed(1, "a state was lost", Optional.empty()));
            for (int worker : List.of(1, 2, 3)) {
                report(worker, new Report.RescaleDone(1, 2));
            }
        });
        assertThat(answers).containsExactly(new Answer.Failed("grow", "worker 2: a state was lost"));
        assertThat(proposed).doesNotHaveAnyElementsOfTypes(ControlEntry.CommitRescale.class);
        assertThat(state.generation()).isEqualTo(2);
    }

    @Test
    void snapshotInWhichAWorkerFailsIsAbortedAndNoneBeginsBeforeTheNextGeneration() {
        run();
        ask(new Request.SnapshotNow("s"));
        hearBeforeDeciding(() -> {
            report(2, new Report.Failed(1, "a record was lost", Optional.empty()));
            taken(1, 1, 2);
        });
        assertThat(answers).containsExactly(new Answer.Failed("s", "worker 2: a record was lost"));
        ask(new Request.SnapshotNow("next"));
        assertThat(state.operation()).isEmpty();
        waitSeconds(2, 1, 2);
        assertThat(state.generation()).isEqualTo(2);
        assertThat(state.lastCommitted()).isEmpty();
    }
}
