package dev.gyre.kafka;

import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.Codec;
import java.util.function.Supplier;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;

/** A {@link Codec} where a source or a sink takes one of Kafka's serializers. A record has the bytes of the codec, and nothing else. */
public final class KafkaCodecs {
    private KafkaCodecs() {}

    /** For {@link KafkaSink}. */
    public static <T> Supplier<Serializer<T>> serializer(Codec<T> codec) {
        return () -> (topic, value) -> {
            if (value == null) {
                return null;
            }
            var out = new BytesOut();
            codec.write(value, out);
            return out.toBytes();
        };
    }

    /** For {@link KafkaSource}. Bytes that the codec leaves over are an error. */
    public static <T> Supplier<Deserializer<T>> deserializer(Codec<T> codec) {
        return () -> (topic, bytes) -> {
            if (bytes == null) {
                return null;
            }
            var in = new BytesIn(bytes, "a record of topic " + topic);
            var value = codec.read(in);
            in.end();
            return value;
        };
    }
}
