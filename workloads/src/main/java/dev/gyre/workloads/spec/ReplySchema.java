package dev.gyre.workloads.spec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The closed schema of a reply: its type and its fields. A reply also has {@code in_reply_to} and may have
 * {@code msg_id}; any other field is an error. As in Maelstrom, {@code null} is accepted for an empty array, because
 * that is how Go encodes a nil slice.
 */
public final class ReplySchema {
    /** The fields that every reply may have. */
    private static final List<String> ALWAYS = List.of("type", "in_reply_to", "msg_id");

    private final String type;
    private final SequencedMap<String, Kind> fields;

    private ReplySchema(String type, SequencedMap<String, Kind> fields) {
        this.type = type;
        this.fields = fields;
    }

    static ReplySchema of(String type) {
        return new ReplySchema(type, new TreeMap<>());
    }

    static ReplySchema of(String type, String field, Kind kind) {
        var fields = new TreeMap<String, Kind>();
        fields.put(field, kind);
        return new ReplySchema(type, fields);
    }

    /** The type of a field. */
    enum Kind {
        ANYTHING("any value"),
        INTEGER("a 64-bit integer"),
        INTEGERS("an array of 64-bit integers"),
        PAIRS("an array of pairs of 64-bit integers"),
        TRANSACTION("an array of operations [function, key, value]"),
        OFFSETS("an object that maps each key to an offset (a 64-bit integer), or to null if it has none"),
        MESSAGES("an object that maps each key to an array of [offset, message] (64-bit integers)");

        private final String description;

        Kind(String description) {
            this.description = description;
        }

        boolean accepts(JsonNode value) {
            return switch (this) {
                case ANYTHING -> true;
                case INTEGER -> value.isIntegralNumber() && value.canConvertToLong();
                case INTEGERS -> isList(value, INTEGER::accepts);
                case PAIRS -> isList(value, Kind::isPair);
                case TRANSACTION -> value.isArray() && all(value, Kind::isOperation);
                case OFFSETS -> value.isObject() && all(value, offset -> offset.isNull() || INTEGER.accepts(offset));
                case MESSAGES -> value.isObject() && all(value, log -> isList(log, Kind::isPair));
            };
        }

        private static boolean isList(JsonNode value, Predicate<JsonNode> element) {
            return value.isNull() || (value.isArray() && all(value, element));
        }

        /** Returns whether all elements of an array, or all values of an object, match. */
        private static boolean all(JsonNode elements, Predicate<JsonNode> kind) {
            for (var element : elements) {
                if (!kind.test(element)) {
                    return false;
                }
            }
            return true;
        }

        private static boolean isOperation(JsonNode value) {
            return value.isArray() && value.size() == 3 && value.get(0).isTextual();
        }

        private static boolean isPair(JsonNode value) {
            return INTEGERS.accepts(value) && value.size() == 2;
        }
    }

    /** Checks a reply against this schema. */
    public void check(ObjectNode reply) throws MalformedReply {
        if (!reply.path("type").asText().equals(type)) {
            throw wrong(reply.has("type") ? "its type is " + reply.path("type") : "it has no \"type\"");
        }
        for (var field : fields.sequencedEntrySet()) {
            JsonNode value = reply.get(field.getKey());
            if (value == null) {
                throw wrong("\"" + field.getKey() + "\" is missing");
            }
            if (!field.getValue().accepts(value)) {
                throw wrong("\"" + field.getKey() + "\" is not " + field.getValue().description);
            }
        }
        for (var field : reply.properties()) {
            String name = field.getKey();
            if (name.equals("msg_id") && !field.getValue().isIntegralNumber()) {
                throw wrong("\"msg_id\" is not an integer; omit it if no reply is expected");
            }
            if (!fields.containsKey(name) && !ALWAYS.contains(name)) {
                throw wrong("\"" + name + "\" is an unexpected field");
            }
        }
    }

    private MalformedReply wrong(String problem) {
        return new MalformedReply(problem + "; expected " + this);
    }

    @Override
    public String toString() {
        var shape = new StringBuilder("{\"type\": \"" + type + "\", \"in_reply_to\": …");
        fields.forEach(
                (name, kind) -> shape.append(", \"").append(name).append("\": ").append(kind.description));
        return shape.append("}").toString();
    }
}
