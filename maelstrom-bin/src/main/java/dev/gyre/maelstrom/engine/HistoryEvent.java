package dev.gyre.maelstrom.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.maelstrom.json.Json;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * A line of the history, in Jepsen's terms.
 *
 * @param atNanos when, in nanoseconds since the run began
 * @param type how it stands
 * @param process the logical process, or {@code nemesis}
 * @param function the kind of operation, such as {@code read} or {@code start-partition}
 * @param value what was asked, or what was answered
 * @param error why it failed or is unknown
 * @param details what the workload needs to read the operation back, beside the value
 */
public record HistoryEvent(
        long atNanos,
        Type type,
        String process,
        String function,
        JsonNode value,
        Optional<String> error,
        ObjectNode details) {
    /** An event without details. */
    public HistoryEvent(
            long atNanos, Type type, String process, String function, JsonNode value, Optional<String> error) {
        this(atNanos, type, process, function, value, error, Json.object());
    }

    /** The process of events that are steps of faults. */
    public static final String NEMESIS = "nemesis";

    /** The function of events that say that a client broke down between two operations. */
    public static final String CRASH = "crash";

    /** Whether this is a step of a fault. */
    public boolean isNemesis() {
        return process.equals(NEMESIS);
    }

    /** Whether this step of a fault starts it; otherwise it stops it. */
    public boolean startsFault() {
        return function.startsWith("start-");
    }

    /** The kind of fault of which this is a step, such as {@code partition}. */
    public String fault() {
        return function.substring(function.indexOf('-') + 1);
    }

    /** The type of an event, as in Jepsen. */
    public enum Type {
        /** The operation starts. */
        INVOKE,
        /** It succeeded. */
        OK,
        /** It failed: it did not happen and never will. */
        FAIL,
        /** Unknown outcome, or a step of a fault. */
        INFO;

        /** Its name in histories, such as {@code invoke}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** The type with this name in histories; nothing when there is none. */
        public static Optional<Type> labelled(String label) {
            return Arrays.stream(values())
                    .filter(type -> type.label().equals(label))
                    .findFirst();
        }
    }
}
