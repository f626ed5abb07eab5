package dev.gyre.kafka;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.io.IOException;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;

/**
 * Serializers and deserializers for keys and values that are JSON documents.
 *
 * <pre>{@code
 * var source = KafkaSource.topics(servers, "purchases").values(KafkaJson.deserializer(Purchase.class));
 * var sink = KafkaSink.values(servers, "spending", KafkaJson.<Total>serializer());
 * }</pre>
 *
 * <p>By default, a record's components are the fields of an object, and dates and times are ISO 8601 strings. Unknown
 * fields are ignored, so that producers can add some. A field that is missing or null is an error, unless its type is
 * {@code Optional}. A fraction where an integer belongs, and text after the document, are errors too. For other
 * rules, use Jackson's annotations, or pass a mapper.
 */
public final class KafkaJson {
    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .addModules(new Jdk8Module(), new JavaTimeModule())
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS, SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES, DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .build();

    private KafkaJson() {}

    /** Returns a supplier of serializers for {@link KafkaSink} that write JSON in UTF-8. Null is written as no value. */
    public static <T> Supplier<Serializer<T>> serializer() {
        return serializer(MAPPER);
    }

    /** Returns a supplier as {@link #serializer()} does, whose serializers write with {@code mapper}. */
    public static <T> Supplier<Serializer<T>> serializer(ObjectMapper mapper) {
        var writer = mapper.writer();
        return () -> (topic, value) -> {
            try {
                return value == null ? null : writer.writeValueAsBytes(value);
            } catch (IOException e) {
                throw new SerializationException(
                        "a " + value.getClass().getName() + " cannot be written as JSON: " + e.getMessage(), e);
            }
        };
    }

    /**
     * Returns a supplier of deserializers for {@link KafkaSource} that read JSON as instances of {@code type}. They throw
     * a {@link SerializationException} for anything else, including the document {@code null}.
     */
    public static <T> Supplier<Deserializer<T>> deserializer(Class<T> type) {
        return deserializer(type, MAPPER);
    }

    /** Returns a supplier as {@link #deserializer(Class)} does, whose deserializers read with {@code mapper}. */
    public static <T> Supplier<Deserializer<T>> deserializer(Class<T> type, ObjectMapper mapper) {
        var reader = mapper.readerFor(type);
        return () -> (topic, bytes) -> {
            if (bytes == null) {
                return null;
            }
            T value;
            try {
                value = reader.readValue(bytes);
            } catch (IOException e) {
                throw new SerializationException(
                        "not the JSON of a " + type.getSimpleName() + ": " + e.getMessage(), e);
            }
            if (value == null) {
                throw new SerializationException("not the JSON of a " + type.getSimpleName() + ", but null");
            }
            return value;
        };
    }
}
