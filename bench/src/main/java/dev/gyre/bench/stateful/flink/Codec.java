package dev.gyre.bench.stateful.flink;

import java.io.IOException;
import java.io.Serializable;
import org.apache.flink.api.common.serialization.SerializerConfig;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.common.typeutils.SimpleTypeSerializerSnapshot;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.api.common.typeutils.TypeSerializerSnapshot;
import org.apache.flink.api.common.typeutils.base.TypeSerializerSingleton;
import org.apache.flink.api.java.typeutils.GenericTypeInfo;
import org.apache.flink.core.memory.DataInputView;
import org.apache.flink.core.memory.DataOutputView;

/**
 * A hand-written serializer of an immutable type, which Flink then never copies. Its values can be written to
 * checkpoints, but a job cannot be restored from them.
 *
 * @param <T> the type of the values
 */
final class Codec<T> extends TypeSerializerSingleton<T> {
    private static final long serialVersionUID = 1;

    /** Writes a value. */
    interface Writer<T> extends Serializable {
        void write(T value, DataOutputView out) throws IOException;
    }

    /** Reads a value. */
    interface Reader<T> extends Serializable {
        T read(DataInputView in) throws IOException;
    }

    private final Class<T> type;
    private final Writer<T> writer;
    private final Reader<T> reader;

    /** Creates a codec. The class lacks the type arguments of {@code T}, so it is not checked. */
    @SuppressWarnings("unchecked")
    Codec(Class<? super T> type, Writer<T> writer, Reader<T> reader) {
        this.type = (Class<T>) type;
        this.writer = writer;
        this.reader = reader;
    }

    /** Returns the type of records that pass only between chained operators. It fails if one is serialized. */
    static <T> TypeInformation<T> chained() {
        return new Codec<T>(
                        Object.class,
                        (value, out) -> {
                            throw new IllegalStateException("the operators are not chained for " + value);
                        },
                        in -> {
                            throw new IllegalStateException("the operators are not chained");
                        })
                .type();
    }

    /** Returns the type information that makes Flink use this codec. */
    TypeInformation<T> type() {
        return new GenericTypeInfo<>(type) {
            private static final long serialVersionUID = 1;

            @Override
            public TypeSerializer<T> createSerializer(SerializerConfig config) {
                return Codec.this;
            }
        };
    }

    @Override
    public void serialize(T value, DataOutputView out) throws IOException {
        writer.write(value, out);
    }

    @Override
    public T deserialize(DataInputView in) throws IOException {
        return reader.read(in);
    }

    @Override
    public T deserialize(T reuse, DataInputView in) throws IOException {
        return reader.read(in);
    }

    @Override
    public boolean isImmutableType() {
        return true;
    }

    @Override
    public T createInstance() {
        throw new UnsupportedOperationException("there is no empty " + type.getSimpleName());
    }

    @Override
    public T copy(T from) {
        return from;
    }

    @Override
    public T copy(T from, T reuse) {
        return from;
    }

    @Override
    public void copy(DataInputView in, DataOutputView out) throws IOException {
        writer.write(reader.read(in), out);
    }

    @Override
    public int getLength() {
        return -1;
    }

    @Override
    public TypeSerializerSnapshot<T> snapshotConfiguration() {
        return new SimpleTypeSerializerSnapshot<>(() -> this) {};
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Codec<?> codec && codec.type.equals(type);
    }

    @Override
    public int hashCode() {
        return type.hashCode();
    }
}
