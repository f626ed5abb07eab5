package dev.gyre.stream.monitor;

import dev.gyre.core.Problem;
import dev.gyre.stream.control.ControlEntry;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.Decision;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.control.ProgramVerdict;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/** The lines that a node logs about the life of its job: workers, generations, rescales and excluded nodes. */
public final class JobLog {
    private final Logger log;

    private final String node;
    private final Supplier<List<String>> nodes;
    private final ControlState state;

    /** Whether all nodes are threads of one process, whose caller learns about the job from its methods. */
    private final boolean isLocal;

    private List<Problem> loggedExclusions = List.of();

    public JobLog(Logger log, String node, Supplier<List<String>> nodes, ControlState state, boolean isLocal) {
        this.log = log;
        this.node = node;
        this.nodes = nodes;
        this.state = state;
        this.isLocal = isLocal;
    }

    /** Logs a decision that is not merely replayed. */
    public void decided(ControlEntry entry, Decision decision) {
        switch (decision) {
            case Decision.Refused none when entry instanceof ControlEntry.ProgramChecked -> logExclusions();
            case Decision.WorkerGone gone
            when entry instanceof ControlEntry.WorkerLeft -> {
                write(Level.INFO, "node " + name(gone.worker()) + " has left");
                logExclusions();
            }
            case Decision.WorkerRegistered registered -> logExclusions();
            case Decision.WorkerGone gone -> {
                write(
                        Level.WARN,
                        JobProblem.WORKER_LOST.problem(
                                "node " + name(gone.worker()) + " is lost: it has stopped sending heartbeats"));
                logExclusions();
            }
            case Decision.GenerationBroken(var generation, var reason) ->
                write(Level.INFO, "generation " + generation + " has ended: " + reason);
            case Decision.GenerationStarted started -> {
                var from = started.snapshot().map(last -> "snapshot " + last.snapshot());
                write(
                        Level.INFO,
                        "generation " + started.generation() + " starts on "
                                + names(started.assignment().workers()) + " from " + from.orElse("the beginning"));
                logExclusions();
            }
            case Decision.RescaleBegun begun ->
                write(
                        Level.INFO,
                        "rescaling from " + names(begun.rescale().from().workers()) + " to "
                                + names(begun.rescale().to().workers()));
            case Decision.RescaleCommitted committed ->
                write(Level.INFO, "rescaled to " + names(committed.assignment().workers()));
            case Decision.RescaleAborted aborted ->
                write(Level.WARN, JobProblem.RESCALE_ABORTED.problem("the rescale is aborted: " + aborted.reason()));
            case Decision.Suspended suspended ->
                state.stoppedBy()
                        .ifPresentOrElse(
                                reason -> write(
                                        Level.ERROR, JobProblem.JOB_FAILED.problem("the job is suspended: " + reason)),
                                () -> write(Level.INFO, "the job is suspended at snapshot " + suspended.snapshot()));
            case Decision.Completed completed -> write(Level.INFO, "the job is complete");
            default -> {}
        }
    }

    /** Returns a notice for each node that gets no work because it runs another program. */
    public List<Problem> exclusions() {
        return isLocal
                ? List.of()
                : state.excluded().entrySet().stream()
                        .map(excluded -> exclusion(excluded.getKey(), excluded.getValue()))
                        .toList();
    }

    private Problem exclusion(int worker, String difference) {
        var fact = "node " + name(worker) + " gets no work, because it runs another program: " + difference + ". ";
        return state.verdict(worker)
                .flatMap(ProgramVerdict::refusal)
                .map(reason -> JobProblem.PROGRAM_REFUSED.problem(
                        fact + "Restart it with the job's program, because its own is refused: " + reason))
                .orElse(JobProblem.PROGRAM_DIFFERS.problem(
                        fact + "The job switches to that program when more than half of the nodes have it"));
    }

    private void logExclusions() {
        var exclusions = exclusions();
        exclusions.stream().filter(line -> !loggedExclusions.contains(line)).forEach(line -> write(Level.WARN, line));
        loggedExclusions = exclusions;
    }

    private void write(Level level, Object line) {
        log.atLevel(isLocal ? Level.DEBUG : level).log("{}: {}", node, line.toString());
    }

    private List<String> names(List<Integer> workers) {
        return workers.stream().map(this::name).toList();
    }

    public String name(int worker) {
        return worker < nodes.get().size() ? nodes.get().get(worker) : "number " + worker;
    }
}
