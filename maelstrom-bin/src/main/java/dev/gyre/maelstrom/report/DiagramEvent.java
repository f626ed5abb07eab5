package dev.gyre.maelstrom.report;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.maelstrom.journal.JournalEntry;
import dev.gyre.maelstrom.journal.JournalEntry.Dropped;
import dev.gyre.maelstrom.journal.JournalEntry.Received;
import dev.gyre.maelstrom.journal.JournalEntry.Sent;
import dev.gyre.maelstrom.text.Phrases;

/**
 * What a diagram keeps of a journal entry: a bounded text in place of a body of any size.
 *
 * @param reason why the message was dropped; empty unless it was
 */
record DiagramEvent(Fate fate, long atNanos, long messageId, Route route, Words words, String reason) {
    private static final int LABEL_MAX_CHARS = 28;

    /** How the message stands after an event. */
    enum Fate {
        /** Sent, and neither received nor dropped yet. */
        OPEN,
        RECEIVED,
        DROPPED
    }

    /** From where to where. */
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
     * What the message says.
     *
     * @param label the body's type; of an error, its code as well
     * @param body the body as JSON, cut when it is long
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
