package dev.gyre.core.simulation;

import dev.gyre.core.Internal;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.explain.Rerun;
import dev.gyre.core.nemesis.Faults;
import dev.gyre.core.nemesis.Nemesis;
import dev.gyre.core.search.SweepTotals;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Everything that is recorded about one run. Every run has totals, and that of a scenario has a trace. A transcript or a replay costs time and
 * memory, so a run has one only if it is compared with another or shown to the user. Not thread-safe.
 *
 * @hidden
 */
@Internal
public final class RunLog {
    private final Timeline timeline = new Timeline();
    private final Trace trace = new Trace(timeline);
    private final SweepTotals totals = new SweepTotals();
    private final List<Note> operations = new ArrayList<>();
    private final LogTail output = new LogTail();
    private @Nullable Transcript transcript;
    private final List<Long> strikeNanos = new ArrayList<>();
    private Optional<Rerun> rerun = Optional.empty();
    private boolean transcribesEveryState;
    private boolean isTraced = true;
    private boolean capturesOutput;
    private Optional<NodeFailure> nodeFailure = Optional.empty();

    /** An action of the operator, or a fault, for the failure report. */
    record Note(long atNanos, String text) {}

    /** The first failure of a node. */
    record NodeFailure(String node, long atNanos, Throwable cause) {}

    private RunLog() {}

    /** Returns the log of an ordinary run. */
    public static RunLog plain() {
        return new RunLog();
    }

    /** Returns a log that can be compared with that of another run. */
    public static RunLog transcribed() {
        var log = new RunLog();
        log.transcript = new Transcript(log.timeline);
        return log;
    }

    static RunLog transcribedWithEveryState() {
        var log = transcribed();
        log.transcribesEveryState = true;
        return log;
    }

    /** Returns a log for the repetition of a failed run. */
    public static RunLog of(Rerun rerun) {
        var log = new RunLog();
        log.rerun = Optional.of(rerun);
        return log;
    }

    /** Makes this log note only messages, and only in its transcript, because the run has a trace of its own. */
    public RunLog withoutTrace() {
        isTraced = false;
        return this;
    }

    /** Starts the run, and returns the observers that its network needs. Call it before the nodes are created. */
    public List<SimulatedNetwork.Observer> start() {
        var observers = new ArrayList<SimulatedNetwork.Observer>();
        if (isTraced) {
            observers.add(trace);
        }
        transcript().ifPresent(observers::add);
        rerun.flatMap(timeline::host).ifPresent(observers::add);
        return observers;
    }

    /** Makes this log keep what the nodes write to the console, instead of letting it through. */
    RunLog capturingOutput() {
        capturesOutput = true;
        return this;
    }

    /** Starts to capture the nodes' output if this log does so, and otherwise returns null. */
    @Nullable NodeOutput openOutput() {
        return capturesOutput ? NodeOutput.capture(timeline, this::logged) : null;
    }

    private void logged(NodeOutput.Line line) {
        output.add(line);
        timeline.recorder().ifPresent(recorder -> recorder.node(line.node()).logged(line.text()));
    }

    ReplicaComparison newReplicaComparison() {
        return new ReplicaComparison(Optional.ofNullable(transcript), transcribesEveryState);
    }

    void event(String what, String detail) {
        if (isTraced) {
            trace.event(what, detail);
            transcript().ifPresent(it -> it.event(what + " " + detail));
        }
    }

    /** Notes an event of a node. These are frequent, so the text is joined only for a trace. */
    void event(String what, String node, String detail) {
        if (isTraced) {
            event(what, node + " " + detail);
        }
    }

    void injected(Fault fault) {
        var text = fault.toString();
        event("fault", text);
        PlannedFaults.nameOf(fault)
                .filter(name -> !name.equals(Faults.FAULT_POINTS)) // these count when they fire
                .ifPresent(name -> totals.injected(name, 1));
        timeline.recorder().ifPresent(recorder -> PlannedFaults.record(fault, recorder));
    }

    void struck(Nemesis.Step step) {
        var text = step.fault() + (step.begins() ? " " + step.description() : " ends");
        list(text);
        if (step.begins()) {
            strikeNanos.add(timeline.nowNanos());
            timeline.recorder().ifPresent(recorder -> recorder.faultBegan(step.fault(), text));
        } else {
            timeline.recorder().ifPresent(recorder -> recorder.faultEnded(step.fault()));
        }
    }

    void faultPoint(String node, String name) {
        var text = "the fault point \"" + name + "\" fires at " + node;
        event("fault", text);
        note(text);
        totals.injected(Faults.FAULT_POINTS, 1);
        totals.sometimes().record("the fault point " + name + " fires", true);
    }

    /** Records a circumstance of the run that its fault plan does not show. */
    void describe(String circumstance) {
        list(circumstance);
        note(circumstance);
    }

    /** Adds a circumstance to the list of faults, without making it a step of the run. */
    void list(String circumstance) {
        event("fault", circumstance);
        operations.add(new Note(timeline.nowNanos(), circumstance));
    }

    void operated(String action) {
        event("operator", action);
        operations.add(new Note(timeline.nowNanos(), "the operator " + action));
    }

    private void note(String text) {
        timeline.recorder().ifPresent(recorder -> recorder.note(text));
    }

    void failed(String node, Throwable failure) {
        event("failed", node);
        if (nodeFailure.isEmpty()) {
            nodeFailure = Optional.of(new NodeFailure(node, timeline.nowNanos(), failure));
            timeline.recorder()
                    .ifPresent(recorder ->
                            recorder.node(node).failed(String.valueOf(failure.getMessage()), UserFrames.of(failure)));
        }
    }

    /** Throws if a node has failed. A failed assertion or a broken invariant is thrown as it is. */
    void requireNoNodeFailure() {
        if (nodeFailure.isPresent()) {
            switch (nodeFailure.get().cause) {
                case AssertionError assertion -> throw assertion;
                case InvariantViolation violation -> throw violation;
                case Throwable other -> throw new AssertionError("a node failed: " + other, other);
            }
        }
    }

    /** Returns the events of the run, if it is compared with another. */
    public Optional<Transcript> transcript() {
        return Optional.ofNullable(transcript);
    }

    /** Returns the virtual time of the run. */
    public Timeline timeline() {
        return timeline;
    }

    Trace trace() {
        return trace;
    }

    /** Returns the counts of the run. */
    public SweepTotals totals() {
        return totals;
    }

    /** Returns what the operator has done, and the circumstances that the fault plan does not show. */
    List<Note> operations() {
        return operations;
    }

    LogTail output() {
        return output;
    }

    /** Returns the times at which the faults of the nemesis began. */
    List<Long> strikeNanos() {
        return strikeNanos;
    }

    Optional<NodeFailure> nodeFailure() {
        return nodeFailure;
    }
}
