package dev.gyre.net.training;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.codec.Json;
import dev.gyre.core.codec.MalformedPayload;
import dev.gyre.core.codec.PayloadTypes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The requests of a training run, from a file with one JSON body per line. In a line, {@code $KEY} stands for a number
 * and {@code $TEXT} for letters, and the run varies both. Empty lines and lines that begin with {@code #} are ignored.
 *
 * @param <M> the payloads of the service
 */
public final class TrainingRequests<M> {
    private static final String KEY = "$KEY";
    private static final String TEXT = "$TEXT";

    private final PayloadTypes<M> types;
    private final List<String> templates;

    private TrainingRequests(PayloadTypes<M> types, List<String> templates) {
        this.types = types;
        this.templates = templates;
    }

    /**
     * Reads a file of requests.
     *
     * @throws IllegalArgumentException if the file is unreadable or empty, or a line is not a request of the service
     */
    public static <M> TrainingRequests<M> read(Path file, PayloadTypes<M> types) {
        List<String> lines;
        try {
            lines = Files.readAllLines(file);
        } catch (IOException e) {
            throw new IllegalArgumentException("the training requests in " + file + " cannot be read: " + e, e);
        }
        var templates = new ArrayList<String>();
        for (int i = 0; i < lines.size(); i++) {
            var line = lines.get(i).strip();
            if (!line.isEmpty() && !line.startsWith("#")) {
                try {
                    var unused = toPayload(parse(line, 0, 1), types);
                } catch (IllegalArgumentException e) {
                    throw new IllegalArgumentException(file + ", line " + (i + 1) + ": " + e.getMessage(), e);
                }
                templates.add(line);
            }
        }
        if (templates.isEmpty()) {
            throw new IllegalArgumentException(file + " has no requests; write one JSON body per line");
        }
        return new TrainingRequests<>(types, templates);
    }

    /** Returns each request once for each of {@code keys} keys, with texts of the given length. */
    public List<M> payloads(int keys, int textLength) {
        return bodies(templates, keys, textLength).stream()
                .map(body -> toPayload(body, types))
                .toList();
    }

    /** Returns the same as {@link #payloads}, but only the requests that contain a text. */
    public List<M> payloadsWithText(int keys, int textLength) {
        var withText = templates.stream().filter(line -> line.contains(TEXT)).toList();
        return bodies(withText, keys, textLength).stream()
                .map(body -> toPayload(body, types))
                .toList();
    }

    /** Returns the same as {@link #payloads}, as JSON bodies with message ids. */
    public List<String> lines(int keys, int textLength) {
        var lines = new ArrayList<String>();
        for (var body : bodies(templates, keys, textLength)) {
            lines.add(body.put("msg_id", lines.size() + 1).toString());
        }
        return lines;
    }

    private static List<ObjectNode> bodies(List<String> templates, int keys, int textLength) {
        var bodies = new ArrayList<ObjectNode>();
        for (int key = 0; key < keys; key++) {
            for (var template : templates) {
                bodies.add(parse(template, key, textLength));
            }
        }
        return bodies;
    }

    private static ObjectNode parse(String template, int key, int textLength) {
        var json = template.replace(KEY, Integer.toString(key)).replace(TEXT, "x".repeat(textLength));
        try {
            if (Json.MAPPER.readTree(json) instanceof ObjectNode body
                    && body.path("type").isTextual()) {
                return body;
            }
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("the request is not valid JSON: " + e.getOriginalMessage(), e);
        }
        throw new IllegalArgumentException("a request must be a JSON object with a \"type\"");
    }

    private static <M> M toPayload(ObjectNode body, PayloadTypes<M> types) {
        try {
            return types.convert(body.path("type").asText(), body);
        } catch (MalformedPayload e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
