package dev.gyre.maelstrom.report;

import dev.gyre.workloads.journal.JournalEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * The Lamport diagram of a run: a vertical line for each client, node and service, and an arrow for each message, with
 * time running down. Events are evenly spaced, one per row, so that bursts stay readable. The diagram reads the journal
 * entry by entry and keeps only its beginning.
 */
public final class MessageDiagram {
    /** The maximum number of events shown: about 60 screens and two megabytes, beyond which browsers become slow. */
    public static final int EVENTS_MAX = 3_000;

    private final List<DiagramEvent> events = new ArrayList<>();
    private long left;

    /** Creates an empty diagram. */
    public MessageDiagram() {}

    /** Adds the next journal entry, or only counts it if the diagram is full. */
    public void add(JournalEntry entry) {
        if (events.size() < EVENTS_MAX) {
            events.add(DiagramEvent.of(entry));
        } else {
            left++;
        }
    }

    /** Returns the diagram as an SVG document, with the periods of faults shaded. */
    public String render(List<FaultWindow> faults) {
        return new MessageDiagramSvg(events, extent()).render(faults);
    }

    /** Returns a sentence that says which part of the run is shown. */
    private String extent() {
        if (left == 0) {
            return events.isEmpty()
                    ? "No messages were sent."
                    : "All " + NumberFormats.count(events.size(), "event") + " of the run.";
        }
        return "Truncated: shows the first " + NumberFormats.count(events.size()) + " of "
                + NumberFormats.count(events.size() + left) + " events; " + NumberFormats.count(left)
                + " are not drawn.";
    }
}
