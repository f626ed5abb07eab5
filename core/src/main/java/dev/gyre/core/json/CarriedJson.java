package dev.gyre.core.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import dev.gyre.core.codec.TrustedJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The JSON of a field that Jackson omits, which a {@link Shape} stores as a string.
 *
 * <p>Private fields may hold nearly all of a state, and Jackson would copy their strings several times. A long one is
 * therefore written straight from the field, and read straight from the snapshot.
 */
@JsonSerialize(using = CarriedJson.Serializer.class)
@JsonDeserialize(using = CarriedJson.Deserializer.class)
interface CarriedJson {
    /** Up to this length, the JSON is held as a string, so that equal values share a {@link Shape.Run}. */
    int MAX_TEXT_BYTES = 128;

    /**
     * Returns the JSON of a value, which must not change until the result has been written.
     *
     * @throws IOException if the value cannot be written
     */
    static CarriedJson of(TrustedJson.Writing value) throws IOException {
        var attempts = new AtomicInteger();
        var prefix = TrustedJson.write(
                () -> {
                    attempts.incrementAndGet();
                    return new Prefix();
                },
                value);
        return prefix.size() <= MAX_TEXT_BYTES
                ? new Text(prefix.toString(StandardCharsets.UTF_8))
                : new Deferred(value, attempts.get());
    }

    /** Returns a reader whose parsers must read the given array from its start. */
    static ObjectReader within(byte[] snapshot, ObjectReader reader) {
        return reader.withAttribute(CarriedJson.class, snapshot);
    }

    /** Writes this JSON as a string, to a generator whose target is a stream. */
    void write(JsonGenerator out) throws IOException;

    <T> T read(TrustedJson.Reading<T> reading) throws IOException;

    record Text(String json) implements CarriedJson {
        @Override
        public void write(JsonGenerator out) throws IOException {
            out.writeString(json);
        }

        @Override
        public <T> T read(TrustedJson.Reading<T> reading) throws IOException {
            var bytes = json.getBytes(StandardCharsets.UTF_8);
            return TrustedJson.read(bytes, 0, bytes.length, reading);
        }
    }

    /**
     * A long value of a state that is being encoded.
     *
     * @param attempts the attempts that {@link TrustedJson} needs for it. Only the last may reach the snapshot.
     */
    record Deferred(TrustedJson.Writing value, int attempts) implements CarriedJson {
        @Override
        public void write(JsonGenerator out) throws IOException {
            out.writeRawValue("\"");
            out.flush();
            var content = JsonStrings.escaping((OutputStream) out.getOutputTarget());
            var attempt = new AtomicInteger();
            var unused = TrustedJson.write(
                    () -> attempt.incrementAndGet() == attempts ? content : OutputStream.nullOutputStream(), value);
            out.writeRaw('"');
        }

        @Override
        public <T> T read(TrustedJson.Reading<T> reading) {
            throw new UnsupportedOperationException("the shape of a state is read only from its snapshot");
        }
    }

    /** A long value in a snapshot that is being decoded. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Stored(byte[] snapshot, int from, int to) implements CarriedJson {
        @Override
        public void write(JsonGenerator out) throws IOException {
            out.writeRawUTF8String(snapshot, from, to - from);
        }

        @Override
        public <T> T read(TrustedJson.Reading<T> reading) throws IOException {
            return TrustedJson.read(() -> JsonStrings.unescaping(snapshot, from, to), reading);
        }
    }

    /** Keeps just enough of a generator's output to tell whether that is long. */
    final class Prefix extends ByteArrayOutputStream {
        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
            super.write(bytes, offset, Math.min(length, MAX_TEXT_BYTES + 1 - count));
        }
    }

    final class Serializer extends JsonSerializer<CarriedJson> {
        @Override
        public void serialize(CarriedJson json, JsonGenerator out, SerializerProvider provider) throws IOException {
            json.write(out);
        }
    }

    final class Deserializer extends JsonDeserializer<CarriedJson> {
        @Override
        public CarriedJson deserialize(JsonParser in, DeserializationContext context) throws IOException {
            int quote = (int) in.currentTokenLocation().getByteOffset(); // negative for a parser of characters
            if (quote >= 0
                    && in.hasToken(JsonToken.VALUE_STRING)
                    && context.getAttribute(CarriedJson.class) instanceof byte[] snapshot) {
                int end = JsonStrings.endOfSimple(snapshot, quote);
                if (end - quote > MAX_TEXT_BYTES) {
                    return new Stored(snapshot, quote + 1, end);
                }
            }
            return new Text(context.readValue(in, String.class));
        }
    }
}
