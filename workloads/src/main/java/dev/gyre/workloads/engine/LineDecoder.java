package dev.gyre.workloads.engine;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.simulation.Letter;
import dev.gyre.workloads.engine.NodeEvent.BadLine;
import dev.gyre.workloads.engine.NodeEvent.Line;
import dev.gyre.workloads.engine.NodeEvent.Sent;
import dev.gyre.workloads.json.Json;
import java.util.List;
import java.util.Optional;

/**
 * Decodes the output of nodes: one JSON object per line, with {@code src}, {@code dest}, {@code body} and optionally
 * {@code id}. Like Maelstrom, it does not validate the body: messages between nodes are free-form, and clients and
 * services check their own.
 */
public final class LineDecoder {
    private static final List<String> KEYS = List.of("src", "dest", "body", "id");

    private LineDecoder() {}

    /** Decodes a line to a message, or to an event that describes the problem. */
    public static NodeEvent decode(String node, Line line) {
        JsonNode value;
        try {
            value = Json.parse(line.text());
        } catch (JsonProcessingException e) {
            return new BadLine(
                    node, line, "is not JSON; stdout is reserved for messages, one per line, so write logs to stderr");
        }
        if (value.isMissingNode()) {
            return new BadLine(node, line, "is empty; write exactly one line break after each message");
        }
        if (!(value instanceof ObjectNode message)) {
            return new BadLine(node, line, "is not a JSON object");
        }
        if (!message.path("src").isTextual() || !message.path("dest").isTextual()) {
            return new BadLine(node, line, "lacks \"src\" or \"dest\"; both must be strings");
        }
        var body = message.path("body");
        if (!body.isObject() && !body.isNull()) {
            return new BadLine(node, line, "lacks \"body\", which must be an object");
        }
        for (var field : message.properties()) {
            if (!KEYS.contains(field.getKey())) {
                return new BadLine(
                        node,
                        line,
                        "has the unexpected field \"" + field.getKey()
                                + "\"; a message has only \"src\", \"dest\" and \"body\"");
            }
        }
        var letter = Letter.ofBody(
                message.path("src").textValue(),
                message.path("dest").textValue(),
                body instanceof ObjectNode object ? object : Json.object());
        return new Sent(node, Optional.of(line), letter);
    }
}
