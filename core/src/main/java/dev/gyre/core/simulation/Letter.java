package dev.gyre.core.simulation;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.codec.Json;
import dev.gyre.core.codec.LocalMessage;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A message in transit in a simulation, as a {@link SimulatedNetwork.Observer} sees it. The payload is the
 * sender's object and must not be modified.
 *
 * @param src the id of the sender
 * @param dest the id of the receiver
 * @param type the wire name of the payload, such as {@code read_ok}
 * @param msgId the sender's id for the message, if it expects a reply
 * @param inReplyTo the id of the request that the message answers, if it is a reply
 * @param payload a payload record, or the whole body as a JSON object
 */
public record Letter(String src, String dest, String type, OptionalLong msgId, OptionalLong inReplyTo, Object payload) {
    private static final int SUMMARY_MAX = 48;
    private static final List<String> HEADER_FIELDS = List.of("type", "msg_id", "in_reply_to");

    /**
     * Creates a message from a JSON body.
     *
     * @param body an object with {@code type}, and optionally {@code msg_id} and {@code in_reply_to}
     */
    public static Letter ofBody(String src, String dest, ObjectNode body) {
        return new Letter(src, dest, body.path("type").asText(), id(body, "msg_id"), id(body, "in_reply_to"), body);
    }

    private static OptionalLong id(ObjectNode body, String field) {
        var value = body.path(field);
        return value.isIntegralNumber() ? OptionalLong.of(value.longValue()) : OptionalLong.empty();
    }

    /**
     * Returns the JSON body as it would appear on the wire, with {@code type}, {@code msg_id}, {@code in_reply_to} and
     * the payload's fields. The caller must not modify it.
     */
    public ObjectNode toBody() {
        if (payload instanceof ObjectNode body) {
            return body;
        }
        var body = Json.MAPPER.createObjectNode().put("type", type);
        msgId.ifPresent(id -> body.put("msg_id", id));
        inReplyTo.ifPresent(id -> body.put("in_reply_to", id));
        return body.setAll((ObjectNode) Json.MAPPER.valueToTree(payload));
    }

    /** Returns the body as JSON text, or an empty result if the payload has no JSON form, which a simulation allows. */
    Optional<String> json() {
        return body().map(ObjectNode::toString);
    }

    /** Returns the beginning of the payload's fields as JSON, or an empty string if it has none. */
    String summary() {
        return body().map(body -> body.deepCopy().remove(HEADER_FIELDS))
                .filter(fields -> !fields.isEmpty())
                .map(fields -> Wording.abridged(fields.toString(), SUMMARY_MAX))
                .orElse("");
    }

    Optional<ObjectNode> body() {
        try {
            return Optional.of(toBody());
        } catch (IllegalArgumentException | ClassCastException notJson) {
            return Optional.empty();
        }
    }

    /** Returns this message with a payload that shares no mutable object with this one's. */
    Letter copy() {
        var copy = PayloadCopy.of(payload);
        return PayloadCopy.isIdentical(copy, payload) ? this : new Letter(src, dest, type, msgId, inReplyTo, copy);
    }

    boolean hasSameHeader(Letter other) {
        return src.equals(other.src)
                && dest.equals(other.dest)
                && type.equals(other.type)
                && msgId.equals(other.msgId)
                && inReplyTo.equals(other.inReplyTo);
    }

    boolean isRequest() {
        return msgId.isPresent() && inReplyTo.isEmpty();
    }

    /** Converts this message to the form that a node's loop receives, from the id by which that knows the sender. */
    LocalMessage toMessage(String sender) {
        return new LocalMessage(sender, dest, type, msgId, inReplyTo, payload, 0);
    }

    @Override
    public String toString() {
        return src + " -> " + dest + " " + type + (msgId.isPresent() ? " #" + msgId.getAsLong() : "")
                + (inReplyTo.isPresent() ? " re #" + inReplyTo.getAsLong() : "");
    }
}
