package dev.gyre.workloads.spec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * An invocation or a completion in a stored history.
 *
 * @param function the kind of operation
 * @param value the request or the reply
 * @param details fields that the workload has added
 */
public record StoredHistoryEvent(String function, JsonNode value, ObjectNode details) {
    /** Returns the value as an integer. */
    long number() throws MalformedReply {
        return number(value);
    }

    /** Returns a part of the value as an integer. */
    long number(JsonNode part) throws MalformedReply {
        if (!ReplySchema.Kind.INTEGER.accepts(part)) {
            throw wrong("a 64-bit integer");
        }
        return part.longValue();
    }

    /**
     * Returns the value as an array of the given size. A negative size accepts any array, and {@code null} as empty.
     */
    JsonNode array(int size) throws MalformedReply {
        if (size < 0 && value.isNull()) {
            return value;
        }
        if (!value.isArray() || (size >= 0 && value.size() != size)) {
            throw wrong(size >= 0 ? "an array of " + size : "an array");
        }
        return value;
    }

    /** Returns the exception for a value of the wrong shape. */
    MalformedReply wrong(String expected) {
        return new MalformedReply("the value of " + function + " is " + value + "; expected " + expected);
    }

    /** Returns the exception for an unknown function. */
    MalformedReply unknownFunction(String workload) {
        return new MalformedReply(workload + " has no operation \"" + function + "\"");
    }
}
