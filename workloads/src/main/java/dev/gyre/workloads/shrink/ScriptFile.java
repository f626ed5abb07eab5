package dev.gyre.workloads.shrink;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.nemesis.ScheduledFault;
import dev.gyre.workloads.engine.Script;
import dev.gyre.workloads.engine.Script.Request;
import dev.gyre.workloads.json.Json;
import dev.gyre.workloads.text.Phrases;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Reads and writes a script as editable JSON, with one fault or operation per line. Times are in nanoseconds. */
public final class ScriptFile {
    /** The name of the file in a run's folder. */
    public static final String NAME = "script.json";

    private static final int SHOWN_MAX = 100;

    private ScriptFile() {}

    /** Returns the text of a script. */
    public static String write(Script script) {
        var head = Json.object();
        script.nodes().forEach(head.putArray("nodes")::add);
        head.put("workers", script.workers())
                .put("time-limit", script.timeLimitNanos())
                .put("rescales", script.rescales());
        var opening = Json.write(head);
        return opening.substring(0, opening.length() - 1)
                + ",\n\"faults\": ["
                + lines(script.faults().stream().map(ScriptFile::fault).toList())
                + "],\n\"operations\": ["
                + lines(script.requests().stream().map(ScriptFile::request).toList())
                + "]}\n";
    }

    private static String lines(List<ObjectNode> objects) {
        return objects.stream().map(object -> "\n  " + Json.write(object)).collect(Collectors.joining(","));
    }

    private static ObjectNode fault(ScheduledFault strike) {
        var object = Json.object().put("fault", strike.fault()).put("from", strike.fromNanos());
        if (strike.untilNanos() != ScheduledFault.END) {
            object.put("until", strike.untilNanos());
        }
        strike.what().forEach(object.putArray("what")::add);
        return object;
    }

    private static ObjectNode request(Request request) {
        var object = Json.object()
                .put("time", request.atNanos())
                .put("worker", request.worker())
                .put("f", request.function());
        object.set("value", request.value());
        if (request.newClient()) {
            object.put("new-client", true);
        }
        if (!request.details().isEmpty()) {
            object.set("details", request.details());
        }
        return object;
    }

    /**
     * Parses a script.
     *
     * @throws IllegalArgumentException if the text is invalid; the message names the offending part
     */
    public static Script read(String text) {
        JsonNode script;
        try {
            script = Json.parse(text);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(
                    "it is not JSON: " + e.getOriginalMessage()
                            + (e.getLocation() == null
                                    ? ""
                                    : " (line " + e.getLocation().getLineNr() + ")"),
                    e);
        }
        requireOnly(script, "nodes", "workers", "time-limit", "rescales", "faults", "operations");
        var nodes = new ArrayList<String>();
        array(script, "nodes").forEach(node -> nodes.add(text(node, "a node")));
        var faults = new ArrayList<ScheduledFault>();
        for (var fault : array(script, "faults")) {
            requireOnly(fault, "fault", "from", "until", "what");
            var what = new ArrayList<String>();
            array(fault, "what").forEach(one -> what.add(text(one, "\"what\" of a fault")));
            long until = fault.has("until") ? number(fault, "until") : ScheduledFault.END;
            faults.add(new ScheduledFault(text(fault.path("fault"), "\"fault\""), what, number(fault, "from"), until));
        }
        var requests = new ArrayList<Request>();
        for (var request : array(script, "operations")) {
            requireOnly(request, "time", "worker", "f", "value", "new-client", "details");
            requests.add(new Request(
                    number(request, "time"),
                    index(request, "worker"),
                    request.path("new-client").asBoolean(),
                    text(request.path("f"), "\"f\" of an operation"),
                    request.path("value"),
                    request.path("details") instanceof ObjectNode details ? details : Json.object()));
        }
        return new Script(
                nodes,
                index(script, "workers"),
                number(script, "time-limit"),
                script.path("rescales").asBoolean(),
                faults,
                requests);
    }

    private static void requireOnly(JsonNode object, String... fields) {
        for (var property : object.properties()) {
            if (!List.of(fields).contains(property.getKey())) {
                throw new IllegalArgumentException("\"" + property.getKey() + "\" is not a field of " + shown(object)
                        + "; the fields are " + String.join(", ", fields));
            }
        }
    }

    private static JsonNode array(JsonNode object, String field) {
        if (!object.path(field).isArray()) {
            throw new IllegalArgumentException("\"" + field + "\" is not an array in " + shown(object));
        }
        return object.path(field);
    }

    private static String text(JsonNode value, String what) {
        if (!value.isTextual()) {
            throw new IllegalArgumentException(what + " must be a string, not " + shown(value));
        }
        return value.textValue();
    }

    private static long number(JsonNode object, String field) {
        var value = object.path(field);
        if (!value.isIntegralNumber() || !value.canConvertToLong() || value.longValue() < 0) {
            throw new IllegalArgumentException(
                    "\"" + field + "\" must be a non-negative integer, not " + shown(value) + ", in " + shown(object));
        }
        return value.longValue();
    }

    /** Reads a worker count or index, clamped to the range of an int. */
    private static int index(JsonNode object, String field) {
        return (int) Math.min(Integer.MAX_VALUE, number(object, field));
    }

    private static String shown(JsonNode value) {
        return Phrases.abridged(value.isMissingNode() ? "missing" : Json.write(value), SHOWN_MAX);
    }
}
