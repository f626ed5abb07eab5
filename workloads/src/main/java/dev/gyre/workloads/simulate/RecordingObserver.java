package dev.gyre.workloads.simulate;

import dev.gyre.core.explain.Recorder;
import dev.gyre.workloads.engine.HistoryEvent;
import dev.gyre.workloads.engine.RunObserver;
import dev.gyre.workloads.engine.RunResult;
import java.util.List;

/** Passes the faults, the log lines and the outcome of a run to a recorder. */
public record RecordingObserver(Recorder recorder) implements RunObserver {
    @Override
    public void event(HistoryEvent event) {
        if (event.isNemesis() && event.startsFault()) {
            recorder.faultBegan(
                    event.fault(), event.fault() + " " + event.value().asText());
        } else if (event.isNemesis()) {
            recorder.faultEnded(event.fault());
        }
    }

    @Override
    public void log(long atNanos, String node, String line) {
        recorder.node(node).logged(line);
    }

    /** Records how the run has ended. */
    public void ended(RunResult<?, ?> run) {
        run.failure().ifPresent(failure -> {
            if (failure.node().isEmpty()) {
                recorder.aborted(failure.sentence());
            } else {
                recorder.node(failure.node()).failed(failure.sentence(), List.of());
            }
        });
        if (run.stall().isEmpty() && !run.history().isEmpty()) {
            recorder.probesPassed(run.history().getLast().invokedNanos() + 1);
        }
    }
}
