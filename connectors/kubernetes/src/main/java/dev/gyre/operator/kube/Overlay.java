package dev.gyre.operator.kube;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * Merges one manifest into another, like the strategic merge of {@code kubectl patch}. Objects are merged by field,
 * and lists of named elements by name. Any other value but null replaces the previous one.
 */
final class Overlay {
    private Overlay() {}

    /** Returns the result of merging {@code overlay} into {@code base}, and changes neither. */
    static JsonNode merge(JsonNode base, JsonNode overlay) {
        if (overlay.isNull() && !base.isMissingNode()) {
            return base.deepCopy();
        }
        if (base instanceof ObjectNode object && overlay.isObject()) {
            var merged = object.deepCopy();
            for (var field : overlay.properties()) {
                merged.set(field.getKey(), merge(base.path(field.getKey()), field.getValue()));
            }
            return merged;
        }
        if (base instanceof ArrayNode list && overlay.isArray() && list.path(0).has("name")) {
            var merged = list.deepCopy();
            overlay.forEach(element -> mergeByName(merged, element));
            return merged;
        }
        return overlay.deepCopy();
    }

    private static void mergeByName(ArrayNode list, JsonNode element) {
        for (int i = 0; i < list.size(); i++) {
            if (list.get(i).path("name").equals(element.path("name"))) {
                list.set(i, merge(list.get(i), element));
                return;
            }
        }
        list.add(element.<JsonNode>deepCopy());
    }
}
