package dev.gyre.replica;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import dev.gyre.core.codec.Json;
import dev.gyre.core.codec.RawSurrogates;
import dev.gyre.core.codec.TrustedJson;
import dev.gyre.raft.storage.EntryCodec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * A command, reply or event within a message of the {@link ReplicaProtocol}. It appears in the message as a JSON value,
 * whose numbers keep all their digits. The output of a codec that does not write JSON appears as a string in Base64.
 *
 * @param json the text of one JSON value
 */
@JsonSerialize(using = Encoded.Writer.class)
@JsonDeserialize(using = Encoded.Reader.class)
public record Encoded(String json) {
    /** A reply may have numbers and keys of any length. */
    private static final JsonFactory UNLIMITED = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(TrustedJson.NO_LIMITS)
            .build();

    /** Encodes a value. */
    public static <T> Encoded of(T value, EntryCodec<T> codec) {
        var bytes = codec.encode(value);
        return new Encoded(
                codec.isJson()
                        ? new String(bytes, StandardCharsets.UTF_8)
                        : '"' + Base64.getEncoder().encodeToString(bytes) + '"');
    }

    /**
     * Decodes the value.
     *
     * @throws IllegalArgumentException if it is not a value of the codec
     */
    public <T> T decode(EntryCodec<T> codec) {
        if (codec.isJson()) {
            return codec.decode(json.getBytes(StandardCharsets.UTF_8));
        }
        if (!json.startsWith("\"")) {
            throw new IllegalArgumentException("the value must be a string in Base64, because its codec is binary");
        }
        return codec.decode(Base64.getDecoder().decode(json.substring(1, json.length() - 1)));
    }

    /** Copies the value at which the parser stands, without rounding its numbers to doubles. */
    private static void copy(JsonParser in, JsonGenerator out) throws IOException {
        int depth = 0;
        do {
            var token = in.currentToken();
            depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
            if (token != JsonToken.VALUE_NUMBER_FLOAT) {
                out.copyCurrentEvent(in);
            } else if (in.getText().equals("-0.0")) {
                out.writeNumber(-0.0); // binary formats would convert the text to a decimal, which has no negative zero
            } else {
                out.writeNumber(in.getText());
            }
        } while (depth > 0 && in.nextToken() != null);
    }

    static final class Writer extends JsonSerializer<Encoded> {
        @Override
        public void serialize(Encoded value, JsonGenerator out, SerializerProvider provider) throws IOException {
            try (var in = UNLIMITED.createParser(new RawSurrogates(new StringReader(value.json)))) {
                if (in.nextToken() == null) {
                    throw new IOException("an encoded value must not be empty");
                }
                copy(in, out);
            }
        }
    }

    static final class Reader extends JsonDeserializer<Encoded> {
        /** The JSON null is a value like any other: that of an empty {@code Optional}, for example. */
        @Override
        public Encoded getNullValue(DeserializationContext context) {
            return new Encoded("null");
        }

        @Override
        public Encoded deserialize(JsonParser in, DeserializationContext context) throws IOException {
            // Bytes instead of characters, because only that generator escapes unpaired surrogates.
            var bytes = new ByteArrayOutputStream();
            try (var out = Json.MAPPER.createGenerator(bytes)) {
                copy(in, out);
            }
            return new Encoded(bytes.toString(StandardCharsets.UTF_8));
        }
    }
}
