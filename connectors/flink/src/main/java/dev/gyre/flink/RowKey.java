package dev.gyre.flink;

import java.io.IOException;
import java.io.Serial;
import java.util.Arrays;
import org.apache.flink.api.common.typeutils.SimpleTypeSerializerSnapshot;
import org.apache.flink.api.common.typeutils.TypeSerializerSnapshot;
import org.apache.flink.api.common.typeutils.base.TypeSerializerSingleton;
import org.apache.flink.core.memory.DataInputView;
import org.apache.flink.core.memory.DataOutputView;
import org.jspecify.annotations.Nullable;

/**
 * The key of a row in Flink's map state. Unlike an array, it also works in a backend on the heap, to which a savepoint
 * may bring it. Checkpoints contain the name of the class {@link Snapshot}, and Flink requires it to be public.
 */
final class RowKey {
    private final byte[] bytes;

    RowKey(byte[] bytes) {
        this.bytes = bytes;
    }

    byte[] bytes() {
        return bytes;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RowKey key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    /** Writes the length of a key, in one byte if it is short, and then its bytes. */
    static final class Serializer extends TypeSerializerSingleton<RowKey> {
        static final Serializer INSTANCE = new Serializer();

        @Serial
        private static final long serialVersionUID = 1L;

        /** The first byte of a key that has at least so many bytes. Its length follows as an {@code int}. */
        private static final int LONG_KEY = 0xff;

        @Override
        public boolean isImmutableType() {
            return true;
        }

        @Override
        public RowKey createInstance() {
            return new RowKey(new byte[0]);
        }

        @Override
        public RowKey copy(RowKey from) {
            return from;
        }

        @Override
        public RowKey copy(RowKey from, RowKey reuse) {
            return from;
        }

        @Override
        public int getLength() {
            return -1;
        }

        @Override
        public void serialize(RowKey key, DataOutputView target) throws IOException {
            target.writeByte(Math.min(key.bytes.length, LONG_KEY));
            if (key.bytes.length >= LONG_KEY) {
                target.writeInt(key.bytes.length);
            }
            target.write(key.bytes);
        }

        @Override
        public RowKey deserialize(DataInputView source) throws IOException {
            int length = source.readUnsignedByte();
            var bytes = new byte[length == LONG_KEY ? source.readInt() : length];
            source.readFully(bytes);
            return new RowKey(bytes);
        }

        @Override
        public RowKey deserialize(RowKey reuse, DataInputView source) throws IOException {
            return deserialize(source);
        }

        @Override
        public void copy(DataInputView source, DataOutputView target) throws IOException {
            serialize(deserialize(source), target);
        }

        @Override
        public TypeSerializerSnapshot<RowKey> snapshotConfiguration() {
            return new Snapshot();
        }
    }

    /** The description of the serializer in a checkpoint. */
    public static final class Snapshot extends SimpleTypeSerializerSnapshot<RowKey> {
        /** Creates the description; called by Flink. */
        public Snapshot() {
            super(() -> Serializer.INSTANCE);
        }
    }
}
