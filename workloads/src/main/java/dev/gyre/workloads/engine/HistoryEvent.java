package dev.gyre.workloads.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.nemesis.Faults;
import dev.gyre.workloads.json.Json;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * One line of a Jepsen-style history: an invocation, a completion, or a step of a fault.
 *
 * @param atNanos the time in nanoseconds since the run began
 * @param type whether the operation starts, or how it ended
 * @param process the logical process, or {@code nemesis}
 * @param function the kind of operation, such as {@code read} or {@code start-partition}
 * @param value the input or the result
 * @param error the error of a failed or unknown operation
 * @param details the further fields that the workload needs to decode the operation
 */
public record HistoryEvent(
        long atNanos,
        Type type,
        String process,
        String function,
        JsonNode value,
        Optional<String> error,
        ObjectNode details) {
    /** Creates an event without details. */
    public HistoryEvent(
            long atNanos, Type type, String process, String function, JsonNode value, Optional<String> error) {
        this(atNanos, type, process, function, value, error, Json.object());
    }

    /** The process of events that are steps of faults. */
    public static final String NEMESIS = "nemesis";

    /** The function of the events that record the replacement of a client between two operations. */
    public static final String CRASH = "crash";

    /** Returns whether this event is a step of a fault. */
    public boolean isNemesis() {
        return process.equals(NEMESIS);
    }

    /** Returns whether this step starts its fault rather than healing it. */
    public boolean startsFault() {
        return function.startsWith("start-");
    }

    /** Returns whether this step starts its fault, and the nemesis did not have to skip it. */
    public boolean injectsFault() {
        return startsFault() && !value.asText().startsWith(Faults.SKIPPED);
    }

    /** Returns the kind of this step's fault, such as {@code partition}. */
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

        /** Returns the name used in histories, such as {@code invoke}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Returns the type with the given name, if there is one. */
        public static Optional<Type> labelled(String label) {
            return Arrays.stream(values())
                    .filter(type -> type.label().equals(label))
                    .findFirst();
        }
    }
}
