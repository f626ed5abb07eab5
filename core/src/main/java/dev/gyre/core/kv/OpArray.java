package dev.gyre.core.kv;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.core.codec.Json;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON form of an operation of a transaction: an array of its function, key and value. */
record OpArray(boolean isRead, long key, JsonNode value) {
    static JsonNode write(String function, long key, @Nullable Object value) {
        JsonNode tree = Json.MAPPER.valueToTree(value);
        return Json.MAPPER.createArrayNode().add(function).add(key).add(tree);
    }

    /** Reads an operation whose function is {@code "r"} or {@code update}. */
    static OpArray read(JsonNode json, String update) {
        var function = json.path(0).asText();
        if (json.size() != 3 || !(function.equals("r") || function.equals(update))) {
            throw new IllegalArgumentException(
                    "an operation must be [\"r\" or \"" + update + "\", key, value], but was " + json);
        }
        return new OpArray(function.equals("r"), integer(json.get(1)), json.get(2));
    }

    long number() {
        return integer(value);
    }

    List<Long> numbers() {
        if (!value.isArray() && !value.isNull()) {
            throw new IllegalArgumentException("the value of a read must be a list or null, but was " + value);
        }
        var numbers = new ArrayList<Long>();
        value.forEach(element -> numbers.add(integer(element)));
        return numbers;
    }

    private static long integer(JsonNode json) {
        if (!json.isIntegralNumber() || !json.canConvertToLong()) {
            throw new IllegalArgumentException("a key or value must be a 64-bit integer, but was " + json);
        }
        return json.longValue();
    }
}
