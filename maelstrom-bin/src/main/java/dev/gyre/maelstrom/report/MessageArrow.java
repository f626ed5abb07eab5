package dev.gyre.maelstrom.report;

import dev.gyre.maelstrom.report.DiagramEvent.Fate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;

/**
 * One message in a diagram.
 *
 * @param event the last known event of the message
 * @param from the row in which it was sent
 * @param sentNanos the time at which it was sent, or {@link #OUTSIDE} if that was before the first row
 * @param to the row in which it was received or dropped, or {@link #OUTSIDE}
 * @param copy whether this is a duplicate of a message that an earlier arrow shows
 */
record MessageArrow(DiagramEvent event, int from, long sentNanos, int to, boolean copy) {
    /** A row that is not in the picture. */
    static final int OUTSIDE = -1;

    /** Returns the arrows for a list of events, one event per row, from top to bottom. */
    static List<MessageArrow> of(List<DiagramEvent> events) {
        var sentRows = new LinkedHashMap<Long, Integer>();
        var ended = new LinkedHashSet<Long>();
        var arrows = new ArrayList<MessageArrow>();
        for (int row = 0; row < events.size(); row++) {
            DiagramEvent event = events.get(row);
            long id = event.messageId();
            if (event.fate() == Fate.OPEN) {
                sentRows.put(id, row);
            } else {
                int from = sentRows.getOrDefault(id, row);
                long sentNanos = from == row ? OUTSIDE : events.get(from).atNanos();

                arrows.add(new MessageArrow(event, from, sentNanos, row, !ended.add(id)));
            }
        }
        sentRows.forEach((id, row) -> {
            if (!ended.contains(id)) {
                DiagramEvent sent = events.get(row);
                arrows.add(new MessageArrow(sent, row, sent.atNanos(), OUTSIDE, false));
            }
        });
        arrows.sort(Comparator.comparingInt(MessageArrow::from));
        return arrows;
    }

    /** Returns the number of rows that the arrow spans, or 0 if its end is outside the diagram. */
    int rows() {
        return to == OUTSIDE ? 0 : to - from;
    }

    /** Returns the text of the tooltip. */
    String details() {
        String at = NumberFormats.seconds(event.atNanos(), 6) + " s"
                + (sentNanos == OUTSIDE ? "" : ", after " + NumberFormats.duration(event.atNanos() - sentNanos));
        String sent = sentNanos == OUTSIDE ? "before this diagram" : "at " + NumberFormats.seconds(sentNanos, 6) + " s";
        String end = switch (event.fate()) {
            case RECEIVED -> (copy ? "\nanother copy received at " : "\nreceived at ") + at;
            case DROPPED -> "\ndropped at " + at + ": " + TextSanitizer.cut(event.reason());
            case OPEN -> "\nneither received nor dropped within this diagram";
        };
        return event.words().label() + "   " + event.route().src() + " → "
                + event.route().dest() + "\n" + event.words().body() + "\nsent " + sent + end;
    }
}
