package dev.gyre.stream.codec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.FloatNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.node.ShortNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads Jackson's trees, node by node. JSON text would not do: it turns a small {@code LongNode} into an
 * {@code IntNode}, which is not equal to it, and has no form for NaN or binary data.
 */
final class JsonTrees {
    static final List<Class<?>> CLASSES = List.of(
            ObjectNode.class,
            ArrayNode.class,
            TextNode.class,
            BooleanNode.class,
            NullNode.class,
            MissingNode.class,
            ShortNode.class,
            IntNode.class,
            LongNode.class,
            BigIntegerNode.class,
            FloatNode.class,
            DoubleNode.class,
            DecimalNode.class,
            BinaryNode.class,
            POJONode.class);

    // The kinds of nodes, which are stored in snapshots.
    private static final int OBJECT = 0;
    private static final int ARRAY = 1;
    private static final int SCALAR = 2;
    private static final int POJO = 3;
    private static final int MISSING = 4;

    private JsonTrees() {}

    static void write(JsonNode node, ValueWriter values) {
        var out = values.bytes();
        out.writeByte(TypeTags.JSON);
        switch (node) {
            case ObjectNode object -> {
                out.writeByte(OBJECT);
                out.writeVarint(object.size());
                for (var property : object.properties()) {
                    out.writeString(property.getKey());
                    values.write(property.getValue());
                }
            }
            case ArrayNode array -> {
                out.writeByte(ARRAY);
                out.writeVarint(array.size());
                array.forEach(values::write);
            }
            case POJONode pojo -> {
                out.writeByte(POJO);
                values.write(pojo.getPojo());
            }
            case MissingNode missing -> out.writeByte(MISSING);
            default -> {
                out.writeByte(SCALAR);
                values.write(contentOf(node));
            }
        }
    }

    private static @Nullable Object contentOf(JsonNode scalar) {
        return switch (scalar) {
            case TextNode text -> text.textValue();
            case BooleanNode flag -> flag.booleanValue();
            case BinaryNode binary -> binary.binaryValue();
            default -> scalar.numberValue(); // null for a NullNode
        };
    }

    /** Reads the node that follows the tag. */
    static JsonNode read(ValueReader values) {
        var in = values.bytes();
        return switch (in.readVarint(OBJECT, MISSING, "a kind of JSON node")) {
            case OBJECT -> {
                var object = JsonNodeFactory.instance.objectNode();
                for (int left = in.readCount(2); left > 0; left--) {
                    if (object.replace(in.readString(), readChild(values)) != null) {
                        throw in.malformed("a JSON object contains a name twice");
                    }
                }
                yield object;
            }
            case ARRAY -> {
                var array = JsonNodeFactory.instance.arrayNode();
                for (int left = in.readCount(1); left > 0; left--) {
                    array.add(readChild(values));
                }
                yield array;
            }
            case SCALAR -> readScalar(values);
            case POJO -> new POJONode(values.read());
            default -> MissingNode.getInstance();
        };
    }

    private static JsonNode readChild(ValueReader values) {
        if (values.read() instanceof JsonNode child) {
            return child;
        }
        throw values.bytes().malformed("a JSON object or array contains a value that is not a JSON node");
    }

    private static JsonNode readScalar(ValueReader values) {
        return switch (values.read()) {
            case null -> NullNode.getInstance();
            case String text -> TextNode.valueOf(text);
            case Boolean flag -> BooleanNode.valueOf(flag);
            case Short number -> ShortNode.valueOf(number);
            case Integer number -> IntNode.valueOf(number);
            case Long number -> LongNode.valueOf(number);
            case BigInteger number -> BigIntegerNode.valueOf(number);
            case Float number -> FloatNode.valueOf(number);
            case Double number -> DoubleNode.valueOf(number);
            case BigDecimal number -> DecimalNode.valueOf(number);
            case byte[] bytes -> BinaryNode.valueOf(bytes);
            default -> throw values.bytes().malformed("a JSON scalar is not a string, a number or a boolean");
        };
    }
}
