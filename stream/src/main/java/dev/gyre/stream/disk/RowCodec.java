package dev.gyre.stream.disk;

import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.CodecException;
import dev.gyre.stream.codec.DetachedCodec;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.rows.Preamble;
import dev.gyre.stream.rows.StoredTypes;
import dev.gyre.stream.state.ObservedTypes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The serialization of one key group's keys and values, and the record of their types. Types are observed when a value is
 * encoded, so that a snapshot need not decode anything.
 *
 * <p>Its failures are permanent. They may pass through a function, and {@code onError} must not skip them.
 */
final class RowCodec {
    /** A buffer that has grown beyond this size is not kept. */
    private static final int MAX_BUFFER_BYTES = 1 << 20;

    /** One buffer serves all groups of a thread, and so stays in the processor's cache. */
    private static final ThreadLocal<BytesOut> BUFFER = ThreadLocal.withInitial(BytesOut::new);

    final ObservedTypes keyTypes = ObservedTypes.ofKeys();
    final ObservedTypes stateTypes;

    final Types types;
    private final String operator;
    private final DetachedCodec codec;

    RowCodec(String operator, Types types, CacheBudget budget) {
        this.stateTypes = new ObservedTypes(budget::sampleLike);
        this.operator = operator;
        this.types = types;
        this.codec = new DetachedCodec(types, "a key or value");
    }

    /** Returns what {@code writer} writes. It must not call this codec. */
    byte[] encode(Consumer<ValueWriter> writer) {
        return build(out -> writer.accept(codec.writer(out)));
    }

    /** Returns the key of the row in which a range stores the state of {@code key}. */
    byte[] rowKey(long range, Object key) {
        return build(out -> {
            out.writeLong(range);
            codec.writeKey(key, out);
        });
    }

    /** Returns the bytes that {@code content} appends. It must not call this codec. */
    byte[] build(Consumer<BytesOut> content) {
        var out = BUFFER.get();
        out.clear();
        try {
            content.accept(out);
            return out.toBytes();
        } catch (RuntimeException e) {
            throw new PermanentFailure(operator, "cannot be stored on disk: " + e.getMessage(), e);
        } finally {
            if (out.size() > MAX_BUFFER_BYTES) {
                BUFFER.remove();
                codec.writer(BUFFER.get()); // or the writer would keep it
            }
        }
    }

    ValueReader reader(byte[] bytes, int from) {
        return codec.reader(bytes, from);
    }

    /** Returns the value at an offset, which must not be null. */
    Object decode(byte[] bytes, int from) {
        return next(reader(bytes, from));
    }

    Object next(ValueReader in) {
        return Objects.requireNonNull(nextOrNull(in));
    }

    @Nullable Object nextOrNull(ValueReader in) {
        try {
            return in.read();
        } catch (CodecException e) {
            throw unreadable(e);
        }
    }

    /** Returns whether a series of stored values would be written as the same bytes after it has been read. */
    boolean preserves(byte[] stored, int from, int to) {
        var original = Arrays.copyOfRange(stored, from, to);
        var values = new ArrayList<@Nullable Object>();
        try {
            for (var in = reader(original, 0); in.remaining() > 0; ) {
                values.add(in.read());
            }
        } catch (CodecException e) {
            return false; // converting the rows reports it, unless only an index still has the value
        }
        return Arrays.equals(original, encode(out -> values.forEach(out::write)));
    }

    private PermanentFailure unreadable(CodecException cause) {
        return new PermanentFailure(operator, "cannot be read back from disk: " + cause.getMessage(), cause);
    }

    /**
     * Returns the preamble for the rows that this codec has written so far.
     *
     * @param header writes what a section has after the declarations of the types, and before the rows
     */
    Preamble preamble(Consumer<ValueWriter> header, byte[] keyPrefix, byte[] trailer) {
        var bytes = new BytesOut(64, BytesOut.MAX_BYTES);
        var out = new ValueWriter(types, bytes, operator);
        codec.declareTypes(out);
        header.accept(out);
        var described = new StoredTypes(
                keyPrefix.length == 0 ? Optional.empty() : Optional.of(codec.describeClasses()), codec.describeTypes());
        return Preamble.of(described.toBytes(), bytes.toBytes(), keyPrefix, trailer);
    }

    /** Returns a number that changes whenever the {@link #preamble} does. */
    int version() {
        return codec.typeCount();
    }

    /** Prepares this codec to read stored rows, and returns whether their types allow that. */
    boolean resume(Preamble stored, boolean trustsCodecs) {
        return codec.resume(StoredTypes.of(stored).shapes(), trustsCodecs);
    }
}
