package dev.gyre.stream.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.control.ControlEntry;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.ProgramDescription;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.SubstituteLogger;

class JobLogTest {
    @Test
    void generationsRescalesAndLostOrExcludedNodesAreLogged() {
        var events = new ArrayDeque<SubstituteLoggingEvent>();
        var state = new ControlState(8);
        var log = new JobLog(new SubstituteLogger("job", events, false), "n0", () -> List.of("n0", "n1"), state, false);
        var program = new ProgramDescription(8, "a", List.of());

        List.of(
                        new ControlEntry.AdmitWorker(0, 1, program),
                        new ControlEntry.AdmitWorker(1, 1, program),
                        new ControlEntry.StartGeneration(1, List.of(0), Optional.empty()),
                        new ControlEntry.BeginRescale(2, 1, List.of(0, 1), Optional.empty()),
                        new ControlEntry.CommitRescale(2, 1),
                        new ControlEntry.WorkerLost(1, 1),
                        new ControlEntry.AdmitWorker(1, 2, new ProgramDescription(16, "b", List.of())),
                        new ControlEntry.StartGeneration(2, List.of(0), Optional.empty()),
                        new ControlEntry.WorkerLeft(1, 2))
                .forEach(entry -> state.apply(entry).forEach(decision -> log.decided(entry, decision)));

        assertThat(events)
                .map(event -> event.getLevel() + " "
                        + MessageFormatter.basicArrayFormat(event.getMessage(), event.getArgumentArray()))
                .containsExactly(
                        "INFO n0: generation 1 starts on [n0] from the beginning",
                        "INFO n0: rescaling from [n0] to [n0, n1]",
                        "INFO n0: rescaled to [n0, n1]",
                        "WARN n0: node n1 is lost: it has stopped sending heartbeats [worker-lost]",
                        "INFO n0: generation 1 has ended: worker 1 is lost",
                        "WARN n0: node n1 gets no work, because it runs another program: the number of key groups is 16"
                                + " there, but 8 in the job. The job switches to that program when more than half"
                                + " of the nodes have it [program-differs]",
                        "INFO n0: generation 2 starts on [n0] from the beginning",
                        "INFO n0: node n1 has left");
    }
}
