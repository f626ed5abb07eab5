package dev.gyre.stream.query;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.gyre.core.Requires;
import dev.gyre.core.Role;
import dev.gyre.stream.codec.StateJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The messages with which a client queries a job on a cluster. Any node of the job answers them, but only for the
 * operators that the program has declared with {@link dev.gyre.stream.Job.Flow#queryable}. Java clients create the request
 * with {@link Query#toRequest}.
 */
public sealed interface QueryMessage {
    /** The size of the largest value in a reply, as JSON. A node's thread encodes it, and must not be held up for long. */
    int MAX_VALUE_BYTES = 1 << 20;

    /**
     * Returns the key that a person has typed, as on a command line. Text that begins with a brace, a bracket or a double
     * quote is JSON. Any other is a string, which a job converts if its keys are numbers.
     *
     * @throws IllegalArgumentException if the text begins like JSON, but is malformed
     */
    static JsonNode parseKey(String text) {
        if (text.isEmpty() || "{[\"".indexOf(text.charAt(0)) < 0) {
            return TextNode.valueOf(text);
        }
        try {
            return StateJson.parse(text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "a key that begins with " + text.charAt(0) + " must be JSON; write such a string in double quotes",
                    e);
        }
    }

    /**
     * Requests the committed state of a key. The errors are those that {@link Query} lists.
     *
     * @param job the name of the job if the nodes run several, and otherwise null
     * @param operator the name of the operator
     * @param key the key, which is converted to the type of the operator's keys. A number may be given as a string. An object such as
     *     <code>{"&#64;range":{"from":"a","limit":10}}</code> stands for a {@link KeyRange}, here and in {@code entry}
     * @param state the name of one of a process function's states; null if the operator has only one, or is a table
     * @param entry the key of one entry of a map state; null for the whole state
     */
    @Requires(Role.READ)
    record JobQuery(
            @Nullable String job,
            String operator,
            @JsonDeserialize(using = ExactJson.class) JsonNode key,
            @Nullable String state,

            @JsonDeserialize(using = ExactJson.class) @Nullable JsonNode entry)
            implements QueryMessage {}

    /**
     * The reply to {@link JobQuery}.
     *
     * @param snapshot the id of the committed snapshot from which the answer was read
     * @param kind {@code value} for a value state or an entry, {@code map} or {@code list}
     * @param value null if the key has no such state. A map is an array of objects with a {@code key} and a {@code value}
     */
    record JobQueryOk(
            long snapshot,
            String kind,

            @JsonDeserialize(using = ExactJson.class) @Nullable JsonNode value) implements QueryMessage {}
}
