package dev.gyre.stream.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoMoreInteractions;
import static org.mockito.Mockito.when;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.stream.checkpoint.SnapshotParts;
import dev.gyre.stream.control.Report;
import dev.gyre.stream.snapshot.SnapshotStore;
import dev.gyre.stream.transport.Frame;
import dev.gyre.stream.transport.FrameTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FencedWorkerOutputTest {
    private final List<Report> told = new ArrayList<>();
    private final ReportSender reports = new ReportSender(() -> 1, told::add);
    private final FrameTransport carrier = mock(FrameTransport.class);
    private final SnapshotStore store = mock(SnapshotStore.class);

    private FencedWorkerOutput port(long generation) {
        reports.enterGeneration(generation);
        return new FencedWorkerOutput(
                generation,
                carrier,
                reports,
                new SnapshotParts(store),
                snapshot -> "part " + snapshot,
                () -> {},
                () -> {},
                () -> {},
                () -> {},
                id -> false,
                frame -> frame,
                Optional.empty());
    }

    @Test
    void nothingThatAFailedWorkerDoesLeavesTheNode() {
        var port = port(3);
        var credit = new Frame.Credit(3, 0, 1);
        port.send(2, credit);
        port.rescaled(7);
        reports.failed("a state was lost", false);
        port.send(2, new Frame.HandOverDone(3, 1, 8, 0));
        port.rescaled(8);
        port.ended(8);
        port.partitionFinished("in", "0");
        port.partWritten(5, List.of(), List.of());
        reports.failed("and then another", false);
        verify(carrier).send(2, credit);
        verifyNoMoreInteractions(carrier, store);
        assertThat(told)
                .containsExactly(
                        new Report.RescaleDone(3, 7), new Report.Failed(3, "a state was lost", Optional.empty()));
        told.clear();
        reports.repeat();
        assertThat(told)
                .as("for a new leader")
                .containsExactly(new Report.Failed(3, "a state was lost", Optional.empty()));
    }

    @Test
    void partThatIsWrittenBehindAFailureIsNotReported() {
        var written = new Promise<SnapshotStore.Stored>();
        when(store.put("part 5", List.of())).thenReturn(written);
        port(3).partWritten(5, List.of(), List.of());
        reports.failed("a record was lost", false);
        written.complete(new Outcome.Ok<>(new SnapshotStore.Stored("part 5", 10)));
        assertThat(told).containsExactly(new Report.Failed(3, "a record was lost", Optional.empty()));
    }

    @Test
    void nextGenerationBeginsAnew() {
        port(3);
        reports.failed("x".repeat(1 << 20), false);
        assertThat(told).singleElement().asString().hasSizeLessThan(1100);
        port(4).rescaled(9);
        assertThat(told).last().isEqualTo(new Report.RescaleDone(4, 9));
    }
}
