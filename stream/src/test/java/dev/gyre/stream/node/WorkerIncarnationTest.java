package dev.gyre.stream.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.control.ControlEntry;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.ProgramDescription;
import java.util.List;
import org.junit.jupiter.api.Test;

class WorkerIncarnationTest {
    private static final ProgramDescription OWN = new ProgramDescription(8, "own", List.of());

    private final ControlState state = new ControlState(8);
    private final WorkerIncarnation incarnation = new WorkerIncarnation(state, () -> 0, OWN);

    @Test
    void delayedRegistrationOfAnotherProgramIsNotTakenForThisOne() {
        incarnation.begin(7);
        state.apply(new ControlEntry.AdmitWorker(0, 7, new ProgramDescription(8, "previous", List.of())));

        assertThat(incarnation.isRegistered()).isFalse();
        assertThat(incarnation.renew()).isTrue();

        state.apply(new ControlEntry.AdmitWorker(0, incarnation.number(), OWN));

        assertThat(incarnation.isRegistered()).isTrue();
        assertThat(incarnation.renew()).isFalse();
    }
}
