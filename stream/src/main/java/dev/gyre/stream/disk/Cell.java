package dev.gyre.stream.disk;

import dev.gyre.stream.rows.RowsReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A value, a map entry or a timer of a {@link DiskStore}, held as the updates of a section that would restore it. The value
 * is decoded when it is first needed, so a page can be read, changed and written without touching its other values.
 *
 * <p>A stored row is a sequence of {@linkplain RowsReference#forEachItem items}, most of which are the bytes of a cell.
 */
final class Cell {
    /** The heap that a cell takes apart from its data: itself, and the headers of its array, its key and its value. */
    private static final int OVERHEAD_BYTES = 100;

    final Object sortKey;
    final byte[] bytes;
    private final int valueOffset;
    private @Nullable Object value;

    /** Creates a cell whose value is at {@code valueOffset} in {@code bytes}. */
    Cell(Object sortKey, byte[] bytes, int valueOffset) {
        this.sortKey = sortKey;
        this.bytes = bytes;
        this.valueOffset = valueOffset;
    }

    /** Creates a cell whose value is known, and may be null for a timer. */
    Cell(Object sortKey, byte[] bytes, @Nullable Object value) {
        this(sortKey, bytes, -1);
        this.value = value;
    }

    @Nullable Object value(RowCodec codec) {
        if (value == null && valueOffset >= 0) {
            value = codec.nextOrNull(codec.reader(bytes, valueOffset));
        }
        return value;
    }

    /** Like {@link #value(RowCodec)}, but passes a value that has just been decoded through {@code conversion}. */
    Object value(RowCodec codec, UnaryOperator<Object> conversion) {
        if (value == null) {
            value = conversion.apply(codec.decode(bytes, valueOffset));
        }
        return value;
    }

    static long heapBytes(int cells, long bytes) {
        return (long) OVERHEAD_BYTES * cells + Row.HEAP_PER_BYTE * bytes;
    }
}
