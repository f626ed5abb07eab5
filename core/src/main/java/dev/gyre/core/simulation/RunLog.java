package dev.gyre.core.simulation;

import dev.gyre.core.InvariantViolation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Everything that is recorded about one run. Every run has a trace and a summary. A transcript or a story costs time and
 * memory, so a run has one only if it is compared with another or shown to the user. Not thread-safe.
 */
final class RunLog implements SimulatedNetwork.Observer {
    private final Timeline timeline = new Timeline();
    private final Trace trace = new Trace(timeline, false);
    private final SweepSummary summary = SweepSummary.ofRun();
    private final List<Note> operations = new ArrayList<>();
    private final LogTail output = new LogTail();
    private @Nullable Transcript transcript;
    private @Nullable MessageStory story;
    private boolean transcribesEveryState;
    private boolean capturesOutput;
    private Optional<NodeFailure> nodeFailure = Optional.empty();

    /** An action of the operator, or a fault, for the failure report. */
    record Note(long atNanos, String text) {}

    /** The first failure of a node. */
    record NodeFailure(String node, long atNanos, Throwable cause) {}

    private RunLog() {}

    static RunLog plain() {
        return new RunLog();
    }

    /** Returns a log that can be compared with that of another run. */
    static RunLog transcribed() {
        var log = new RunLog();
        log.transcript = new Transcript(log.timeline);
        return log;
    }

    static RunLog transcribedWithEveryState() {
        var log = transcribed();
        log.transcribesEveryState = true;
        return log;
    }

    /** Returns a log that has a {@link #story}. */
    static RunLog narrated() {
        var log = new RunLog();
        log.story = new MessageStory();
        return log;
    }

    /** Makes this log keep what the nodes write to the console, instead of letting it through. */
    RunLog capturingOutput() {
        capturesOutput = true;
        return this;
    }

    /** Starts to capture the nodes' output if this log does so, and otherwise returns null. */
    @Nullable NodeOutput openOutput() {
        return capturesOutput ? NodeOutput.capture(timeline, story == null ? output::add : story::logged) : null;
    }

    ReplicaComparison newReplicaComparison() {
        return new ReplicaComparison(Optional.ofNullable(transcript), transcribesEveryState);
    }

    @Override
    public void sent(long number, Letter letter) {
        trace.sent(number, letter);
        if (transcript != null) {
            transcript.sent(number, letter);
        }
        if (story != null) {
            story.sent(timeline.nowNanos(), number, letter);
        }
    }

    @Override
    public void received(long number, Letter letter) {
        trace.received(number, letter);
        if (transcript != null) {
            transcript.received(number, letter);
        }
        if (story != null) {
            story.received(timeline.nowNanos(), number, letter);
        }
    }

    @Override
    public void dropped(long number, Letter letter, String reason) {
        trace.dropped(number, letter, reason);
        if (transcript != null) {
            transcript.dropped(number, letter, reason);
        }
        if (story != null) {
            story.dropped(number, reason);
        }
    }

    void event(String what, String detail) {
        trace.event(what, detail);
        if (transcript != null) {
            transcript.event(what + " " + detail);
        }
    }

    void injected(Fault fault) {
        var text = fault.toString();
        event("fault", text);
        FaultKind.of(fault).map(Enum::name).ifPresent(summary::injected);
        note(text);
    }

    void injected(ExtraFault fault) {
        if (fault.kind() != ExtraFaultKind.FAULT_POINTS) { // these count when they fire
            summary.injected(fault.kind().name());
        }
        describe(fault.toString());
    }

    void faultPoint(String node, String name) {
        var text = "the fault point \"" + name + "\" fires at " + node;
        event("fault", text);

        note(text);
    }

    /** Records a circumstance of the run that its fault plan does not show. */
    void describe(String circumstance) {
        event("fault", circumstance);
        operations.add(new Note(timeline.nowNanos(), circumstance));
        note(circumstance);
    }

    void operated(String action) {
        event("operator", action);
        operations.add(new Note(timeline.nowNanos(), "the operator " + action));
        note("the operator " + action);
    }

    private void note(String text) {
        if (story != null) {
            story.note(timeline.nowNanos(), text);
        }
    }

    void failed(String node, Throwable failure) {
        event("failed", node);
        if (nodeFailure.isEmpty()) {
            nodeFailure = Optional.of(new NodeFailure(node, timeline.nowNanos(), failure));
            if (story != null) {
                story.failed(timeline.nowNanos(), node, "fails: " + failure);
            }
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

    Optional<Transcript> transcript() {
        return Optional.ofNullable(transcript);
    }

    Timeline timeline() {
        return timeline;
    }

    Trace trace() {
        return trace;
    }

    SweepSummary summary() {
        return summary;
    }

    /** Returns what the operator has done, and the circumstances that the fault plan does not show. */
    List<Note> operations() {
        return operations;
    }

    LogTail output() {
        return output;
    }

    Optional<MessageStory> story() {
        return Optional.ofNullable(story);
    }

    Optional<NodeFailure> nodeFailure() {
        return nodeFailure;
    }
}
