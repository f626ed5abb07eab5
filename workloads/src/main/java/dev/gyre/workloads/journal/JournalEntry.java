package dev.gyre.workloads.journal;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * An event in the life of a message. A message is sent once, and is then received or dropped, unless the run ends
 * first. A duplicated message is received more than once under the same id.
 */
public sealed interface JournalEntry {
    /** Returns the time of the event, in nanoseconds since the run began. */
    long atNanos();

    /** Returns the id that the network gave the message, which is unique within a run. */
    long messageId();

    /** Returns the sender. */
    String src();

    /** Returns the recipient. */
    String dest();

    /** Returns the body of the message, which must not be modified. */
    JsonNode body();

    /** The network took the message from its sender. */
    record Sent(long atNanos, long messageId, String src, String dest, JsonNode body) implements JournalEntry {
        /** Rejects a time before the run began. */
        public Sent {
            checkTime(atNanos, messageId);
        }
    }

    /** The receiver got the message. */
    record Received(long atNanos, long messageId, String src, String dest, JsonNode body) implements JournalEntry {
        /** Rejects a time before the run began. */
        public Received {
            checkTime(atNanos, messageId);
        }
    }

    /**
     * The network dropped the message, or one copy of it.
     *
     * @param reason a short explanation, such as {@code partition}, {@code loss} or {@code n3 is down}
     */
    record Dropped(long atNanos, long messageId, String src, String dest, JsonNode body, String reason)
            implements JournalEntry {
        /** Rejects a time before the run began. */
        public Dropped {
            checkTime(atNanos, messageId);
        }
    }

    private static void checkTime(long atNanos, long messageId) {
        if (atNanos < 0) {
            throw new IllegalArgumentException("the journal entry of message " + messageId + " is at " + atNanos
                    + " ns, before the run began; pass nanoseconds since then");
        }
    }
}
