package dev.gyre.bench.stream.flink;

import org.apache.flink.api.common.serialization.SerializerConfig;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.api.java.typeutils.GenericTypeInfo;

/**
 * Tells Flink of a serializer of our own. Nothing else differs from a type of which Flink knows only the class.
 *
 * @param <T> what it is for
 */
final class CustomSerializerTypeInfo<T> extends GenericTypeInfo<T> {
    private static final long serialVersionUID = 1;

    private final TypeSerializer<T> serializer;

    CustomSerializerTypeInfo(Class<T> type, TypeSerializer<T> serializer) {
        super(type);
        this.serializer = serializer;
    }

    @Override
    public TypeSerializer<T> createSerializer(SerializerConfig config) {
        return serializer;
    }
}
