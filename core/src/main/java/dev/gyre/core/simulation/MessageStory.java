package dev.gyre.core.simulation;

import dev.gyre.core.Internal;
import dev.gyre.core.explain.ConsoleReport;
import dev.gyre.core.explain.Explanation;
import dev.gyre.core.explain.Recorder;
import dev.gyre.core.explain.Transmission;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A recorder for a run of which only the messages, faults and log lines are known, such as a run of processes. Events
 * must be passed in time order. This class is not thread-safe.
 *
 * @hidden
 */
@Internal
public final class MessageStory {
    private final Recorder recorder;
    private final Map<Long, Transmission> messages = new TreeMap<>();
    private long nowNanos;

    /** Creates an empty recorder. */
    public MessageStory() {
        this(new Recorder());
    }

    /**
     * Creates a story that reports to {@code recorder}.
     *
     * @since 0.4.0
     */
    @SuppressWarnings("exports")
    public MessageStory(Recorder recorder) {
        this.recorder = recorder;
        recorder.useClock(() -> nowNanos);
    }

    /**
     * Moves to a time, and returns the recorder for an event at that time.
     *
     * @since 0.4.0
     */
    @SuppressWarnings("exports")
    public Recorder at(long atNanos) {
        nowNanos = Math.max(nowNanos, atNanos);
        return recorder;
    }

    /** Records that a message was sent. The {@code number} is the one that the network assigned to it. */
    public void sent(long atNanos, long number, Letter letter) {
        if (!letter.type().equals("init_ok")) {
            var message = at(atNanos).sent(letter.src(), letter.dest(), LetterRecorder.body(letter));
            if (recorder.isKeeping()) {
                messages.put(number, message);
            }
        }
    }

    /** Records that a message was delivered. */
    public void received(long atNanos, long number, Letter letter) {
        if (letter.type().equals("init")) {
            at(atNanos).node(letter.dest()).starting();
        } else if (!SimulatedNetwork.isClient(letter.dest())) {
            var message = messages.get(number);
            at(atNanos)
                    .node(letter.dest())
                    .received(
                            message != null
                                    ? message
                                    : new Transmission(
                                            atNanos, letter.src(), letter.dest(), LetterRecorder.body(letter)));
        }
    }

    /** Records that a message was lost, and why. */
    public void dropped(long number, String reason) {
        Optional.ofNullable(messages.get(number)).ifPresent(message -> message.dropped(reason));
    }

    /** Records an event that concerns no single node, such as a fault. */
    public void note(long atNanos, String text) {
        at(atNanos).note(text);
    }

    /** Records a line of a node's log, as part of its latest step. */
    public void logged(NodeOutput.Line line) {
        at(line.atNanos()).node(line.node()).logged(line.text());
    }

    /** Records that a node has failed in its latest step. */
    public void failed(long atNanos, String node, String text) {
        at(atNanos).node(node).failed(text, List.of());
    }

    /** Returns the steps that matter, one event per line. They are chosen by their causes, so the arguments are unused. */
    public List<String> lines(List<String> nodes, long fromNanos) {
        return ConsoleReport.lines(new Explanation(recorder, List.of(), ""));
    }
}
