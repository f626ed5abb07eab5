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
import java.util.function.Function;

/**
 * The requests of a training run, from a file with one JSON body per line. In a line, {@code $KEY} stands for a number
 * and {@code $TEXT} for letters, and the run varies both. Empty lines and lines that begin with {@code #} are ignored.
 *
 * @param <M> the payloads of the service
 */
public final class TrainingRequests<M> {
    private static final String KEY = "$KEY";
    private static final String TEXT = "$TEXT";

    private final Function<String, M> parser;
    private final boolean areMessages;
    private final List<String> templates;

    private TrainingRequests(Function<String, M> parser, boolean areMessages, List<String> templates) {
        this.parser = parser;
        this.areMessages = areMessages;
        this.templates = templates;
    }

    /**
     * Reads a file of requests.
     *
     * @throws IllegalArgumentException if the file is unreadable or empty, or a line is not a request of the service
     */
    public static <M> TrainingRequests<M> read(Path file, PayloadTypes<M> types) {
        Function<String, M> parser = line -> toPayload(parse(line), types);
        var templates = templates(file, parser);
        if (templates.isEmpty()) {
            throw new IllegalArgumentException(file + " has no requests; write one JSON body per line");
        }
        return new TrainingRequests<>(parser, /* areMessages= */ true, templates);
    }

    /**
     * Reads a file of commands, which only a Java client sends. It may be empty.
     *
     * @throws IllegalArgumentException if the file is unreadable, or the parser refuses a line
     */
    public static <M> TrainingRequests<M> readCommands(Path file, Function<String, M> parser) {
        return new TrainingRequests<>(parser, /* areMessages= */ false, templates(file, parser));
    }

    private static List<String> templates(Path file, Function<String, ?> parser) {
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
                    var unused = parser.apply(fill(line, 0, 1));
                } catch (RuntimeException e) {
                    throw new IllegalArgumentException(file + ", line " + (i + 1) + ": " + e.getMessage(), e);
                }
                templates.add(line);
            }
        }
        return templates;
    }

    boolean areMessages() {
        return areMessages;
    }

    boolean isEmpty() {
        return templates.isEmpty();
    }

    /** Returns each request once for each of {@code keys} keys, with texts of the given length. */
    public List<M> payloads(int keys, int textLength) {
        return bodies(templates, keys, textLength).stream().map(parser).toList();
    }

    /** Returns the same as {@link #payloads}, but only the requests that contain a text. */
    public List<M> payloadsWithText(int keys, int textLength) {
        var withText = templates.stream().filter(line -> line.contains(TEXT)).toList();
        return bodies(withText, keys, textLength).stream().map(parser).toList();
    }

    /** Returns the same as {@link #payloads}, as JSON bodies with message ids, or nothing for commands. */
    public List<String> lines(int keys, int textLength) {
        var lines = new ArrayList<String>();
        for (var body : bodies(areMessages ? templates : List.of(), keys, textLength)) {
            lines.add(parse(body).put("msg_id", lines.size() + 1).toString());
        }
        return lines;
    }

    private static List<String> bodies(List<String> templates, int keys, int textLength) {
        var bodies = new ArrayList<String>();
        for (int key = 0; key < keys; key++) {
            for (var template : templates) {
                bodies.add(fill(template, key, textLength));
            }
        }
        return bodies;
    }

    private static String fill(String template, int key, int textLength) {
        return template.replace(KEY, Integer.toString(key)).replace(TEXT, "x".repeat(textLength));
    }

    private static ObjectNode parse(String json) {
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
