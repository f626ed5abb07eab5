package dev.gyre.workloads.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.Reader;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Parses and writes JSON without loss: numbers of any size and precision stay exact. Like Maelstrom, it accepts
 * unescaped control characters in strings, and strings of any length.
 */
public final class Json {
    private static final JsonMapper MAPPER = JsonMapper.builder(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxStringLength(Integer.MAX_VALUE)
                            .build())
                    .build())
            .enable(JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    /** Converts floats without widening them, so that 0.1f does not become 0.10000000149011612. */
    private static final JsonMapper VALUES = new JsonMapper();

    private Json() {}

    /**
     * Parses one JSON value.
     *
     * @throws JsonProcessingException if the text is not exactly one JSON value
     */
    public static JsonNode parse(String text) throws JsonProcessingException {
        return MAPPER.readTree(text);
    }

    /** Returns an iterator over a sequence of JSON values, or over the elements of a single top-level array. */
    public static MappingIterator<JsonNode> values(Reader text) throws IOException {
        return MAPPER.readerFor(JsonNode.class).readValues(text);
    }

    /** Returns a value as one line of JSON. */
    public static String write(JsonNode value) {
        return value.toString();
    }

    /** Converts maps, lists, strings, numbers and booleans to JSON. */
    public static JsonNode of(Object value) {
        return VALUES.valueToTree(value);
    }

    /** Converts a JSON object to a map, preserving its order. */
    public static SequencedMap<String, Object> map(ObjectNode object) {
        return MAPPER.convertValue(object, new TypeReference<LinkedHashMap<String, Object>>() {});
    }

    /** Returns a new empty object. */
    public static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    /** Returns a new message body with the given {@code type}. */
    public static ObjectNode body(String type) {
        return object().put("type", type);
    }
}
