package dev.gyre.rocksdb;

import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.BytesOut;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A value, a map entry or a timer of a {@link DiskStore}, held as the updates of a section that would restore it. The value
 * is decoded when it is first needed, so a page can be read, changed and written without touching its other values.
 *
 * <p>A stored row is a sequence of <em>items</em>, each with its length. Most are the bytes of a cell. A snapshot copies
 * all items but the {@linkplain #writeInternal internal} ones.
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

    static long heapBytes(int cells, long bytes) {
        return (long) OVERHEAD_BYTES * cells + Row.HEAP_PER_BYTE * bytes;
    }

    /** An item of a stored row. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Item(byte[] bytes, boolean isInternal) {}

    static void writeItem(byte[] bytes, BytesOut row) {
        row.writeByte(0);
        row.writeBytes(bytes);
    }

    static void writeInternal(byte[] bytes, BytesOut row) {
        row.writeByte(1);
        row.writeBytes(bytes);
    }

    static List<Item> items(byte[] row) {
        var items = new ArrayList<Item>();
        for (var in = new BytesIn(row, "a row on disk"); in.remaining() > 0; ) {
            boolean isInternal = in.readByte() != 0;
            items.add(new Item(in.readBytes(), isInternal));
        }
        return items;
    }
}
