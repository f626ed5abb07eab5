package dev.gyre.maelstrom.report;

import dev.gyre.workloads.journal.JournalEntry;
import java.util.ArrayDeque;
import java.util.List;

/**
 * The Lamport diagram of a run: a vertical line for each client, node and service, and an arrow for each message, with
 * time running down. Events are evenly spaced, one per row, so that bursts stay readable. The diagram reads the journal
 * entry by entry and keeps only the part that leads to the failure, or the beginning of a valid run.
 */
public final class MessageDiagram {
    /** The maximum number of events shown: about 60 screens and two megabytes, beyond which browsers become slow. */
    public static final int EVENTS_MAX = 3_000;

    /** The number of events after the failure that displace earlier ones: about two screens. */
    static final int AFTERMATH_EVENTS = 100;

    private final ArrayDeque<DiagramEvent> events = new ArrayDeque<>();
    private final long failedNanos;
    private long skipped;
    private long afterFailure;
    private long left;

    /** Creates an empty diagram of the beginning of a run. */
    public MessageDiagram() {
        this(-1);
    }

    /** Creates an empty diagram that includes the time of a failure, or the end of the run if that is earlier. */
    public MessageDiagram(long failedNanos) {
        this.failedNanos = failedNanos;
    }

    /** Adds the next journal entry, or only counts it if the diagram is full and has passed the failure. */
    public void add(JournalEntry entry) {
        if (afterFailure > 0 || entry.atNanos() > failedNanos) {
            afterFailure++;
        }
        if (events.size() == EVENTS_MAX && afterFailure <= AFTERMATH_EVENTS) {
            events.removeFirst();
            skipped++;
        }
        if (events.size() < EVENTS_MAX) {
            events.add(DiagramEvent.of(entry));
        } else {
            left++;
        }
    }

    /** Returns the diagram as an SVG document, with the periods of faults shaded. */
    public String render(List<FaultWindow> faults) {
        return new MessageDiagramSvg(List.copyOf(events), extent()).render(faults);
    }

    /** Returns a sentence that says which part of the run is shown. */
    private String extent() {
        if (skipped > 0) {
            return "Truncated: shows events " + NumberFormats.count(skipped + 1) + " to "
                    + NumberFormats.count(skipped + events.size()) + " of "
                    + NumberFormats.count(skipped + events.size() + left) + ". The failure is near the bottom.";
        }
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
