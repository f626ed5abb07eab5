package dev.gyre.core.json;

import java.io.OutputStream;

/**
 * A codec for snapshots of a state, which only returns bytes that it has read back. Thread-safe.
 *
 * @param <S> the state: a record, or a sealed interface of records
 */
public final class StateCodec<S> {
    private final JsonRecords<S> records;

    private StateCodec(Class<S> type) {
        records = JsonRecords.of(type);
    }

    /** Returns the codec for a type of state. */
    public static <S> StateCodec<S> of(Class<S> type, S initial, Class<?>... related) {
        return new StateCodec<>(type);
    }

    /** Returns a snapshot of a state, after checking that it can be decoded. */
    public byte[] encode(S state) throws UnrestorableStateException {
        try {
            var bytes = records.encode(state);
            var unused = decode(bytes);
            return bytes;
        } catch (IllegalArgumentException e) {
            throw new UnrestorableStateException("the state cannot be restored: " + e.getMessage(), e);
        }
    }

    /** Returns the state in a snapshot. */
    public S decode(byte[] snapshot) {
        return records.decode(snapshot);
    }

    /** Returns the length of a state's JSON without keeping it in memory. */
    public long sizeBytes(S state) {
        return records.write(state, Counter::new, out -> {}).bytes;
    }

    private static final class Counter extends OutputStream {
        private long bytes;

        @Override
        public void write(int b) {
            bytes++;
        }

        @Override
        public void write(byte[] source, int from, int length) {
            bytes += length;
        }
    }
}
