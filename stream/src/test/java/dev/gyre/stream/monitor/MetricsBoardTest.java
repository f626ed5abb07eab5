package dev.gyre.stream.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.control.SourceStatus;
import dev.gyre.stream.metrics.WorkerMetrics;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MetricsBoardTest {
    private static final long SECOND = 1_000_000_000;

    private final MetricsBoard board = new MetricsBoard();

    private void report(int worker) {
        var load = new WorkerMetrics("n" + worker, 0, 0, 0, 0.25, 0);
        var measured = new Measurements(List.of(), List.of(), List.of(), List.of(load));
        var source = new SourceStatus("in", 1, 0, 1_000, 100, Optional.empty(), Optional.empty(), Optional.empty());
        board.put(worker, MetricsReport.of(List.of(source), List.of()).withMeasurements(Optional.of(measured)));
    }

    @Test
    void workerThatStopsReportingIsNamedAndCountsAsBusyWithoutThroughput() {
        report(1);
        for (int second = 0; second <= 5; second++) {
            assertThat(board.silenceNotices()).isEmpty();
            report(0);
            board.checkSilence(List.of(0, 1), worker -> false, second * SECOND);
        }

        assertThat(board.silenceNotices())
                .singleElement()
                .asString()
                .contains(JobProblem.WORKER_BLOCKED.id(), "worker 1");
        assertThat(board.sources()).extracting(SourceStatus::recordsPerSecond).containsExactly(100.0);
        assertThat(board.measurements().workers())
                .extracting(WorkerMetrics::busy)
                .containsExactly(0.25, 1.0);

        report(1);
        assertThat(board.silenceNotices()).isEmpty();
    }

    @Test
    void blockedWorkerStaysNamedWhileTheJobRunsWithoutIt() {
        board.checkSilence(List.of(1), worker -> false, 0);
        board.checkSilence(List.of(1), worker -> false, 5 * SECOND);

        board.checkSilence(List.of(), worker -> worker == 1, 30 * SECOND);
        assertThat(board.silenceNotices()).singleElement().asString().contains("worker 1");

        board.checkSilence(List.of(), worker -> false, 40 * SECOND);
        assertThat(board.silenceNotices()).isEmpty();
    }
}
