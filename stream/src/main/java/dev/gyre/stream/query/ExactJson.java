package dev.gyre.stream.query;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.gyre.stream.codec.StateJson;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads the keys and values in messages without rounding their fractions, which may be those of a {@code BigDecimal}. */
final class ExactJson extends JsonDeserializer<JsonNode> {
    private static final ObjectReader READER =
            StateJson.MAPPER.reader(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    @Override
    public JsonNode deserialize(JsonParser in, DeserializationContext context) throws IOException {
        return READER.readTree(in);
    }

    @Override
    public JsonNode getNullValue(DeserializationContext context) {
        return NullNode.getInstance();
    }

    @Override
    public @Nullable Object getAbsentValue(DeserializationContext context) {
        return null;
    }
}
