package dev.gyre.core.codec;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.exc.StreamReadException;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.SerializerProvider;
import dev.gyre.core.types.ClassCache;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes JSON that Gyre itself produces: entries, snapshots, and messages from other nodes. Whatever is
 * written here can be read here. Requests of clients are read by {@link Json#MAPPER} instead, which keeps Jackson's
 * limits.
 *
 * <p>Jackson's byte parser is the fast one, but it interns keys in a shared table, and so refuses keys that are long,
 * collide in that table, or contain an unpaired surrogate. A document that it refuses is read again by the character
 * parser, which has no table and no limits on lengths, on a {@link DeepStack}. Thread-safe.
 */
public final class TrustedJson {
    /** The limits of the first attempt to read. */
    public static final StreamReadConstraints FIRST_LIMITS = StreamReadConstraints.builder()
            .maxNestingDepth(DeepStack.SHALLOW_LEVELS)
            .maxStringLength(Integer.MAX_VALUE)
            .build();

    /** The limits of the second attempt. The depth leaves room for the message around an entry. */
    public static final StreamReadConstraints NO_LIMITS = StreamReadConstraints.builder()
            .maxNestingDepth(DeepStack.MAX_LEVELS + DeepStack.SHALLOW_LEVELS)
            .maxStringLength(Integer.MAX_VALUE)
            .maxNameLength(Integer.MAX_VALUE)
            .maxNumberLength(Integer.MAX_VALUE)
            .build();

    private static final JsonFactory FAST = new SharedJsonFactory(JsonFactory.builder()
                    .streamReadConstraints(FIRST_LIMITS)
                    .streamWriteConstraints(depth(DeepStack.SHALLOW_LEVELS))
                    .build())
            .setCodec(Json.MAPPER);

    private static final JsonFactory TOLERANT = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .enable(StreamReadFeature.USE_FAST_BIG_NUMBER_PARSER)
            .streamReadConstraints(NO_LIMITS)
            .streamWriteConstraints(depth(DeepStack.MAX_LEVELS))
            .build()
            .setCodec(Json.MAPPER);

    private static final ClassCache<ObjectReader> READERS = new ClassCache<>() {
        @Override
        protected ObjectReader computeValue(Class<?> type) {
            return Json.MAPPER.readerFor(type);
        }
    };

    /** Reads a value. It may be called twice, the second time on another thread while the caller waits. */
    @FunctionalInterface
    public interface Reading<T> {
        /** Returns the value of a parser that has not yet read a token. */
        T from(JsonParser in) throws IOException;
    }

    /** Writes a value. It may be called twice, the second time on another thread while the caller waits. */
    @FunctionalInterface
    public interface Writing {
        /** Writes one whole document. */
        void to(JsonGenerator out) throws IOException;
    }

    private TrustedJson() {}

    private static StreamWriteConstraints depth(int levels) {
        return StreamWriteConstraints.builder().maxNestingDepth(levels).build();
    }

    /** Reads a record from a range of bytes. */
    public static <M> M read(PayloadType<M> type, byte[] json, int from, int length) throws IOException {
        var simple = type.simple();
        Object record = simple.isPresent() ? SimpleRecordReader.read(simple.get(), json, from, length) : null;
        if (record == null) {
            record = read(
                    json, from, length, in -> READERS.get(type.payloadClass()).<Object>readValue(in));
        }
        return type.payloadClass().cast(record);
    }

    /** Reads a value from a range of bytes. */
    public static <T> T read(byte[] json, int from, int length, Reading<T> reading) throws IOException {
        try (var in = FAST.createParser(json, from, length)) {
            return reading.from(in);
        } catch (IOException e) {
            if (!isRefusedByParser(e)) {
                throw e;
            }
        }
        return readTolerantly(new ByteArrayInputStream(json, from, length), reading);
    }

    /**
     * Reads a value from a stream.
     *
     * @param streams supplies the document from its start, for each attempt
     */
    public static <T> T read(Supplier<InputStream> streams, Reading<T> reading) throws IOException {
        try (var in = FAST.createParser(streams.get())) {
            return reading.from(in);
        } catch (IOException e) {
            if (!isRefusedByParser(e)) {
                throw e;
            }
        }
        return readTolerantly(streams.get(), reading);
    }

    private static <T> T readTolerantly(InputStream json, Reading<T> reading) throws IOException {
        return DeepStack.call(() -> {
            // Unlike a charset, a decoder reports malformed UTF-8 instead of replacing it.
            var text = new InputStreamReader(json, StandardCharsets.UTF_8.newDecoder());
            try (var in = TOLERANT.createParser(new RawSurrogates(text))) {
                return reading.from(in);
            }
        });
    }

    /** Reads a tree in which no number is rounded, so that it can be converted to a record later. */
    public static JsonNode readTree(byte[] json) throws IOException {
        return read(json, 0, json.length, in -> Json.MAPPER.readValue(new ExactNumbers(in), JsonNode.class));
    }

    /** Returns a record as a JSON object that begins with its {@code type}, like the body of a message. */
    public static byte[] writeBody(PayloadType<?> type, Object record) throws IOException {
        var simple = writeIfSimple(type, record);
        return simple != null
                ? simple
                : write(ByteArrayBuilder::new, out -> {
                            out.writeStartObject();
                            out.writeStringField(PayloadType.FIELD, type.name());
                            writeFields(type, record, out, Json.valueSerializers());
                            out.writeEndObject();
                        })
                        .toByteArray();
    }

    /** Returns what {@link #writeBody} does if that is possible without Jackson, and otherwise null. */
    public static byte @Nullable [] writeIfSimple(PayloadType<?> type, Object record) {
        var simple = type.simple();
        return simple.isPresent() ? SimpleRecordWriter.body(type, simple.get(), record) : null;
    }

    /** Returns a value as JSON in UTF-8. */
    public static byte[] write(Object value) throws IOException {
        return write(ByteArrayBuilder::new, out -> Json.MAPPER.writeValue(out, value))
                .toByteArray();
    }

    /** Returns a payload as JSON in UTF-8, as {@link Json#VALUES} writes it. */
    public static byte[] writeValue(Object payload) throws IOException {
        return write(ByteArrayBuilder::new, out -> Json.VALUES.writeValue(out, payload))
                .toByteArray();
    }

    /**
     * Writes a document in UTF-8.
     *
     * @param streams supplies an empty stream for each attempt
     * @return the stream that holds the document
     */
    public static <O extends OutputStream> O write(Supplier<O> streams, Writing writing) throws IOException {
        try {
            return write(FAST, streams.get(), writing);
        } catch (IOException e) {
            if (!isRefusedByParser(e)) {
                throw e;
            }
        }
        return DeepStack.call(() -> write(TOLERANT, streams.get(), writing));
    }

    private static <O extends OutputStream> O write(JsonFactory factory, O stream, Writing writing) throws IOException {
        try (var out = factory.createGenerator(stream)) {
            writing.to(out);
        }
        return stream;
    }

    /** Writes the components of a record into the object that a generator has started. */
    public static void writeFields(
            PayloadType<?> type, Object record, JsonGenerator out, SerializerProvider serializers) throws IOException {
        type.writeFields(record, out, serializers);
    }

    /**
     * Copies the value at which a parser stands, without rounding its numbers. Jackson has a method for this only from
     * version 2.21 on.
     */
    public static void copyExactly(JsonParser in, JsonGenerator out) throws IOException {
        int depth = 0;
        do {
            var token = in.currentToken();
            depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
            out.copyCurrentEventExact(in);
        } while (depth > 0 && in.nextToken() != null);
    }

    /** Returns whether a failure concerns the tokens or their limits, rather than their mapping to a type. */
    public static boolean isRefusedByParser(Throwable failure) {
        for (var cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof StreamConstraintsException || cause instanceof StreamReadException) {
                return true;
            }
        }
        return false;
    }

    /** Returns a failure to read or write as a sentence that names the place. */
    public static String explain(IOException failure) {
        return switch (failure) {
            case JsonMappingException mapping -> JacksonErrorExplainer.explain(mapping);
            case JsonProcessingException syntax -> JacksonErrorExplainer.explain(syntax);
            default -> String.valueOf(failure.getMessage());
        };
    }

    /** Presents a fraction as a {@code BigDecimal} unless a {@code double} prints as the same text. */
    private static final class ExactNumbers extends JsonParserDelegate {
        ExactNumbers(JsonParser in) {
            super(in);
        }

        @Override
        public NumberTypeFP getNumberTypeFP() throws IOException {
            if (!hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
                return super.getNumberTypeFP();
            }
            var text = getText();
            return Double.toString(Double.parseDouble(text)).equals(text)
                    ? NumberTypeFP.DOUBLE64
                    : NumberTypeFP.BIG_DECIMAL;
        }
    }
}
