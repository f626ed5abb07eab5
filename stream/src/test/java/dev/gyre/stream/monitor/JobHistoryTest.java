package dev.gyre.stream.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.ControlEntry;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.Decision;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.control.Operation;
import dev.gyre.stream.exchange.Assignment;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JobHistoryTest {
    /** The entry matters only if it breaks a generation. */
    private static final ControlEntry ANY_ENTRY = new ControlEntry.NameCluster("a");

    private final JobHistory history = new JobHistory("job", new ControlState(2), 0, () -> 0);

    private void start(long generation) {
        var assignment = Assignment.of(generation, 2, List.of(0));
        history.decided(
                ANY_ENTRY,
                new Decision.GenerationStarted(generation, assignment, List.of(), List.of(), Optional.empty()),
                0);
    }

    private void snapshot(boolean isForUpgrade) {
        var operation = new Operation.Snapshot(1, 1, List.of(0), List.of(), List.of(), isForUpgrade, Optional.empty());
        history.decided(ANY_ENTRY, new Decision.SnapshotBegun(1, operation), 0);
        history.decided(
                ANY_ENTRY,
                new Decision.SnapshotCommitted(new CommittedSnapshot(1, 1, 1, List.of(), List.of(), List.of())),
                0);
    }

    private long recoveries() {
        return history.summary(Optional.empty(), 0).recoveries();
    }

    @Test
    void switchToAnotherProgramIsNoRecoveryButAFailureRightAfterItIs() {
        start(1);
        snapshot(true);
        start(2);
        assertThat(recoveries()).isZero();

        start(3);
        snapshot(false);
        start(4);
        assertThat(recoveries()).isEqualTo(2);
    }

    @Test
    void brokenGenerationHasTheCodeOfItsCause() {
        history.decided(new ControlEntry.WorkerLost(0, 1), new Decision.GenerationBroken(1, "why"), 0);
        history.decided(new ControlEntry.RevertUpgrade(2, "why"), new Decision.GenerationBroken(2, "why"), 0);

        assertThat(history.events().with(Clues.NONE).withoutDetails().failures())
                .map(failure -> failure.problem().orElseThrow())
                .containsExactly(JobProblem.PROGRAM_REFUSED.id(), JobProblem.WORKER_LOST.id());
    }
}
