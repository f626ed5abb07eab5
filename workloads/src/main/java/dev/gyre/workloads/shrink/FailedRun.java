package dev.gyre.workloads.shrink;

import dev.gyre.core.explain.Blame;
import dev.gyre.core.explain.Replayable;
import dev.gyre.core.explain.Rerun;
import dev.gyre.core.nemesis.ScheduledFault;
import dev.gyre.workloads.engine.HistoryEvent;
import dev.gyre.workloads.engine.RunResult;
import dev.gyre.workloads.result.Results;
import dev.gyre.workloads.result.Story;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A simulated run of a workload that is not valid, and can be repeated for its report.
 *
 * @param script the script that the run followed, or empty if it followed its seed
 */
public record FailedRun(ScriptRunner runner, Optional<Script> script, RunResult<?, ?> run, Results results)
        implements Replayable {
    @Override
    public boolean fails(Rerun rerun) {
        var again = runner.rerun(script.map(given -> given.withFaults(sharedFaults(given, rerun))), rerun);
        return FailureSignature.of(again.results()).equals(FailureSignature.of(results));
    }

    /** Finds the faults by their events, because the time of a script stands still during a long outage. */
    private List<ScheduledFault> sharedFaults(Script given, Rerun rerun) {
        if (rerun.recorder().isPresent()) {
            return given.faults();
        }
        var begun = run.events().stream()
                .filter(event -> event.isNemesis() && event.startsFault() && rerun.shares(event.atNanos()))
                .map(HistoryEvent::fault)
                .collect(Collectors.toCollection(ArrayList::new));
        return given.faults().stream()
                .takeWhile(fault -> begun.remove(fault.fault()))
                .toList();
    }

    @Override
    public boolean hasFutures() {
        return script.isPresent() && FailureSignature.of(results).isPresent();
    }

    @Override
    public String verdict() {
        return results.sentences().getFirst();
    }

    @Override
    public List<Blame> blamed() {
        return blamed(run, results);
    }

    /** Returns the operations that the verdict of any run names. An aborted run has failed at its end instead. */
    public static List<Blame> blamed(RunResult<?, ?> run, Results results) {
        var indexes = Story.blamed(run, results);
        var named = run.history().stream()
                .filter(operation -> run.failure().isEmpty() && indexes.contains(operation.index()))
                .toList();
        return Blame.of(named, operation -> run.nodeOf(operation.process()).orElse(""));
    }

    /** Returns the sentences to show above the steps of a run, which replace a checker's context. */
    public static List<String> briefly(RunResult<?, ?> run, Results results) {
        return run.failure().isEmpty() && run.stall().isEmpty()
                ? results.sentences().subList(0, 1)
                : results.sentences();
    }
}
