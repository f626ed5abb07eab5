package dev.gyre.core.codec;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * JSON forms for {@link BitSet} and {@link Random}, of which Jackson by itself writes an object without their content.
 * The content is one more field of that object, so a reader that does not know the field still accepts it.
 */
final class JdkValues extends SimpleModule {
    private static final long serialVersionUID = 1L;

    /** The three fields of the serialized form that {@link Random} specifies: a boolean, a double and the seed. */
    private static final int RANDOM_BYTES = 1 + Double.BYTES + Long.BYTES;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Content(byte @Nullable [] bits) {}

    private interface Conversion<A, B> {
        B apply(A value) throws IOException;
    }

    JdkValues() {
        super("jdk-values");
        add(BitSet.class, BitSet::toByteArray, BitSet::valueOf);
        add(Random.class, JdkValues::stateOf, JdkValues::randomOf);
    }

    private <T> void add(Class<T> type, Conversion<T, byte[]> toBytes, Conversion<byte[], T> fromBytes) {
        addSerializer(type, new JsonSerializer<T>() {
            @Override
            public void serialize(T value, JsonGenerator out, SerializerProvider provider) throws IOException {
                if (value.getClass() != type) {
                    throw JsonMappingException.from(
                            out, value.getClass().getName() + " has no JSON form; use a plain " + type.getName());
                }
                out.writeStartObject();
                out.writeBinaryField("bits", toBytes.apply(value));
                out.writeEndObject();
            }
        });
        addDeserializer(type, new JsonDeserializer<T>() {
            @Override
            public T deserialize(JsonParser in, DeserializationContext context) throws IOException {
                var bits = context.readValue(in, Content.class).bits();
                return fromBytes.apply(bits == null ? new byte[0] : bits);
            }
        });
    }

    /** Returns the serialized form, which ends with the fields and one byte that marks their end. */
    private static byte[] serialized(Random random) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = new ObjectOutputStream(bytes)) {
            out.writeObject(random);
        }
        return bytes.toByteArray();
    }

    private static byte[] stateOf(Random random) throws IOException {
        var form = serialized(random);
        return Arrays.copyOfRange(form, form.length - 1 - RANDOM_BYTES, form.length - 1);
    }

    /** Only the values of three primitive fields come from the JSON, so it cannot name a class to deserialize. */
    private static Random randomOf(byte[] state) throws IOException {
        var random = new Random(0);
        if (state.length == 0) {
            return random; // the writer kept no state: at least every replica gets the same one
        }
        if (state.length != RANDOM_BYTES) {
            throw new JsonMappingException(
                    null, "the state of a Random has " + RANDOM_BYTES + " bytes, not " + state.length);
        }
        var form = serialized(random);
        System.arraycopy(state, 0, form, form.length - 1 - RANDOM_BYTES, RANDOM_BYTES);
        try (var in = new ObjectInputStream(new ByteArrayInputStream(form))) {
            return (Random) in.readObject();
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("java.util.Random is always there", e);
        }
    }
}
