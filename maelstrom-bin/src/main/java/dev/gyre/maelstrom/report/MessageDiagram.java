package dev.gyre.maelstrom.report;

import dev.gyre.maelstrom.journal.JournalEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * The Lamport diagram of a run: a vertical line for each client, node and service, time flowing down, an arrow for each message.
 * Every event has a row of its own, all at the same distance, so that a burst is as readable as a lull; times stand at the left.
 * Takes the journal entry by entry and keeps a bounded part of it.
 */
public final class MessageDiagram {
    /**
     * How many events a diagram shows: about 60 screens of scrolling and two megabytes. Beyond, browsers become slow and people give
     * up; a later part of the run is another diagram.
     */
    public static final int EVENTS_MAX = 3_000;

    private final List<DiagramEvent> events = new ArrayList<>();
    private long left;

    /** A diagram of the beginning of a run. */
    public MessageDiagram() {}

    /** Takes the next entry of the journal. Its body is not kept. */
    public void add(JournalEntry entry) {
        if (events.size() < EVENTS_MAX) {
            events.add(DiagramEvent.of(entry));
        } else {
            left++;
        }
    }

    /** The diagram as an SVG document, with bands where faults were in force. */
    public String render(List<FaultWindow> faults) {
        return new MessageDiagramSvg(events, extent()).render(faults);
    }

    /** A sentence that says which part of the run is shown. */
    private String extent() {
        if (left == 0) {
            return events.isEmpty()
                    ? "No messages were sent."
                    : "All " + NumberFormats.count(events.size(), "event") + " of the run.";
        }
        return "Cut: shows the first " + NumberFormats.count(events.size()) + " of "
                + NumberFormats.count(events.size() + left) + " events; " + NumberFormats.count(left)
                + " are not drawn.";
    }
}
