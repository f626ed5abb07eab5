package dev.gyre.maelstrom.report;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.workloads.journal.JournalEntry;
import dev.gyre.workloads.journal.JournalEntry.Dropped;
import dev.gyre.workloads.journal.JournalEntry.Received;
import dev.gyre.workloads.journal.JournalEntry.Sent;
import dev.gyre.workloads.text.Phrases;

/**
 * The part of a journal entry that a diagram keeps, with the body cut to a bounded length.
 *
 * @param reason the reason why the message was dropped, or an empty string
 */
record DiagramEvent(Fate fate, long atNanos, long messageId, Route route, Words words, String reason) {
    private static final int LABEL_MAX_CHARS = 28;

    /** The state of the message after an event. */
    enum Fate {
        /** Sent, and neither received nor dropped yet. */
        OPEN,
        RECEIVED,
        DROPPED
    }

    /** The sender and the recipient. */
    record Route(String src, String dest) {
        boolean toItself() {
            return src.equals(dest);
        }

        boolean ofClient() {
            return ParticipantKind.of(src) == ParticipantKind.CLIENT
                    || ParticipantKind.of(dest) == ParticipantKind.CLIENT;
        }
    }

    /**
     * The content of a message.
     *
     * @param label the type of the body, with the code if it is an error
     * @param body the body as JSON, truncated if it is long
     */
    record Words(String label, String body, boolean error) {
        static Words of(JsonNode body) {
            String type = body.path("type").asText("(no type)");
            boolean error = type.equals("error");
            String label = error ? "error " + body.path("code").asText("?") : type;
            return new Words(Phrases.fitted(label, LABEL_MAX_CHARS), TextSanitizer.cut(body.toString()), error);
        }
    }

    static DiagramEvent of(JournalEntry entry) {
        var route = new Route(entry.src(), entry.dest());
        var words = Words.of(entry.body());
        var fate = switch (entry) {
            case Sent sent -> Fate.OPEN;
            case Received received -> Fate.RECEIVED;
            case Dropped dropped -> Fate.DROPPED;
        };
        String reason = entry instanceof Dropped dropped ? dropped.reason() : "";
        return new DiagramEvent(fate, entry.atNanos(), entry.messageId(), route, words, reason);
    }
}
