package dev.gyre.workloads.edn;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.gyre.workloads.json.Json;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;

/** Converts between JSON and EDN. */
public final class EdnJson {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private EdnJson() {}

    /** Converts JSON to EDN. Objects become maps with string keys. */
    public static EdnValue edn(JsonNode json) {
        return switch (json.getNodeType()) {
            case BOOLEAN -> new EdnValue.Bool(json.booleanValue());
            case NUMBER -> number(json);
            case STRING -> new EdnValue.Text(json.textValue());
            case ARRAY -> {
                var elements = new ArrayList<EdnValue>(json.size());
                json.forEach(element -> elements.add(edn(element)));
                yield new EdnValue.Vector(elements);
            }
            case OBJECT -> {
                var entries = new LinkedHashMap<EdnValue, EdnValue>();
                json.properties()
                        .forEach(entry -> entries.put(new EdnValue.Text(entry.getKey()), edn(entry.getValue())));
                yield new EdnValue.MapOf(entries);
            }
            default -> new EdnValue.Nil();
        };
    }

    private static EdnValue number(JsonNode json) {
        if (json.isIntegralNumber()) {
            return new EdnValue.Int(json.bigIntegerValue());
        }
        double near = json.doubleValue();
        boolean isExact = Double.isFinite(near) && BigDecimal.valueOf(near).compareTo(json.decimalValue()) == 0;
        return isExact ? new EdnValue.Real(near) : new EdnValue.Exact(json.decimalValue());
    }

    /**
     * Converts EDN to JSON. Keywords, symbols and characters become strings, sets become arrays, and tags are dropped.
     */
    public static JsonNode json(EdnValue edn) {
        return switch (edn) {
            case EdnValue.Nil nil -> NullNode.getInstance();
            case EdnValue.Bool(boolean value) -> NODES.booleanNode(value);
            case EdnValue.Int(var value) ->
                value.bitLength() < Long.SIZE ? NODES.numberNode(value.longValue()) : NODES.numberNode(value);
            case EdnValue.Real(double value) -> NODES.numberNode(value);
            case EdnValue.Exact(var value) -> NODES.numberNode(value);
            case EdnValue.Text(var value) -> NODES.textNode(value);
            case EdnValue.Char(char value) -> NODES.textNode(String.valueOf(value));
            case EdnValue.Keyword(var name) -> NODES.textNode(name);
            case EdnValue.Symbol(var name) -> NODES.textNode(name);
            case EdnValue.Vector(var elements) -> array(elements);
            case EdnValue.Listing(var elements) -> array(elements);
            case EdnValue.SetOf(var elements) -> array(elements);
            case EdnValue.MapOf(var entries) -> {
                var object = Json.object();
                entries.forEach((key, value) -> object.set(name(key), json(value)));
                yield object;
            }
            case EdnValue.Tagged(var tag, var value) -> json(value);
        };
    }

    private static JsonNode array(Collection<EdnValue> elements) {
        var array = NODES.arrayNode(elements.size());
        elements.forEach(element -> array.add(json(element)));
        return array;
    }

    /** Returns the name of a keyword or symbol, the content of a string, or the EDN text of any other value. */
    public static String name(EdnValue value) {
        return switch (value) {
            case EdnValue.Keyword(var name) -> name;
            case EdnValue.Symbol(var name) -> name;
            case EdnValue.Text(var text) -> text;
            default -> value.toString();
        };
    }
}
