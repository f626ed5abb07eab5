package dev.gyre.parquet;

import dev.gyre.stream.codec.BytesIn;
import dev.hardwood.Validity;
import dev.hardwood.metadata.PhysicalType;
import dev.hardwood.writer.ColumnBatch;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The values of one {@link Column} in a batch of {@link StagedRows}, with the buffers of its children. */
final class ColumnBuffer {
    private static final int FIRST_CAPACITY = 16;

    private final Column column;
    private final String path;
    private final ColumnBuffer[] children;

    /** The type of the values, or null if the column has children. */
    private final @Nullable PhysicalType physical;

    /** Stands for a missing byte array. It has the length that the column requires. */
    private final byte[] placeholder;

    /** The bits of each number or truth value, or the size of each list or map. */
    private long[] numbers = new long[FIRST_CAPACITY];

    private byte[][] arrays = new byte[FIRST_CAPACITY][];
    private boolean[] nulls = new boolean[FIRST_CAPACITY];
    private int size;

    /** Creates the buffer of whole rows. */
    ColumnBuffer(Column root) {
        this(root, "", "");
    }

    private ColumnBuffer(Column column, String path, String childPrefix) {
        this.column = column;
        this.path = path;
        this.physical = column.leaf().map(Leaf::physical).orElse(null);
        this.placeholder = new byte[column.leaf().map(Leaf::length).orElse(0)];
        this.children = column.children().stream()
                .map(child -> {
                    var name = childPrefix + child.name();
                    var repeated = child.shape() == Column.Shape.LIST ? "." + WrittenSchema.LIST_GROUP : "";
                    return new ColumnBuffer(child, name, name + repeated + ".");
                })
                .toArray(ColumnBuffer[]::new);
    }

    int size() {
        return size;
    }

    /** Adds the next value of a staged row. */
    void read(BytesIn in) {
        if (StagedRows.readIsNull(column, in)) {
            addNull();
            return;
        }
        int at = add(false);
        if (physical != null) {
            switch (physical) {
                case BOOLEAN -> numbers[at] = in.readByte();
                case INT32, INT64 -> numbers[at] = in.readZigzag();
                case FLOAT -> numbers[at] = in.readInt();
                case DOUBLE -> numbers[at] = in.readLong();
                case BYTE_ARRAY, FIXED_LEN_BYTE_ARRAY, INT96 -> arrays[at] = in.readBytes();
            }
        } else if (column.shape() == Column.Shape.STRUCT) {
            for (var field : children) {
                field.read(in);
            }
        } else {
            numbers[at] = in.readCount(1);
            for (long left = numbers[at]; left > 0; left--) {
                children[0].read(in);
            }
        }
    }

    /** The fields of a missing struct also take a place each, even the required ones. */
    private void addNull() {
        int at = add(true);
        numbers[at] = 0;
        arrays[at] = placeholder;
        if (column.shape() == Column.Shape.STRUCT) {
            for (var field : children) {
                field.addNull();
            }
        }
    }

    private int add(boolean isNull) {
        if (size == nulls.length) {
            numbers = Arrays.copyOf(numbers, 2 * size);
            arrays = Arrays.copyOf(arrays, 2 * size);
            nulls = Arrays.copyOf(nulls, 2 * size);
        }
        nulls[size] = isNull;
        return size++;
    }

    /**
     * Moves all values to a batch.
     *
     * @param leaf the number of leaves that precede this column in the schema
     * @return that number for the next column
     */
    int moveTo(ColumnBatch batch, int leaf) {
        var validity = column.isOptional() ? Validity.ofNulls(Arrays.copyOf(nulls, size)) : Validity.NO_NULLS;
        int next = leaf;
        if (physical != null) {
            moveLeaf(physical, batch, next++, validity);
        } else {
            moveGroup(batch, validity);
        }
        for (var child : children) {
            next = child.moveTo(batch, next);
        }
        Arrays.fill(arrays, 0, size, placeholder);
        size = 0;
        return next;
    }

    private ColumnBatch moveGroup(ColumnBatch batch, Validity validity) {
        boolean hasNulls = validity.hasNulls();
        if (column.shape() == Column.Shape.STRUCT) {
            return hasNulls ? batch.struct(path, validity) : batch;
        }
        var offsets = new int[size + 1];
        for (int i = 0; i < size; i++) {
            offsets[i + 1] = offsets[i] + (int) numbers[i];
        }
        if (column.shape() == Column.Shape.LIST) {
            return hasNulls ? batch.list(path, offsets, validity) : batch.list(path, offsets);
        }
        return hasNulls ? batch.map(path, offsets, validity) : batch.map(path, offsets);
    }

    private ColumnBatch moveLeaf(PhysicalType type, ColumnBatch batch, int leaf, Validity validity) {
        boolean hasNulls = validity.hasNulls();
        return switch (type) {
            case BOOLEAN -> {
                var values = new boolean[size];
                for (int i = 0; i < size; i++) {
                    values[i] = numbers[i] != 0;
                }
                yield hasNulls ? batch.booleans(leaf, values, validity) : batch.booleans(leaf, values);
            }
            case INT32 -> {
                var values = new int[size];
                Arrays.setAll(values, i -> (int) numbers[i]);
                yield hasNulls ? batch.ints(leaf, values, validity) : batch.ints(leaf, values);
            }
            case INT64 -> {
                var values = Arrays.copyOf(numbers, size);
                yield hasNulls ? batch.longs(leaf, values, validity) : batch.longs(leaf, values);
            }
            case FLOAT -> {
                var values = new float[size];
                for (int i = 0; i < size; i++) {
                    values[i] = Float.intBitsToFloat((int) numbers[i]);
                }
                yield hasNulls ? batch.floats(leaf, values, validity) : batch.floats(leaf, values);
            }
            case DOUBLE -> {
                var values = new double[size];
                Arrays.setAll(values, i -> Double.longBitsToDouble(numbers[i]));
                yield hasNulls ? batch.doubles(leaf, values, validity) : batch.doubles(leaf, values);
            }
            case BYTE_ARRAY -> {
                var values = Arrays.copyOf(arrays, size);
                yield hasNulls ? batch.bytes(leaf, values, validity) : batch.bytes(leaf, values);
            }
            case FIXED_LEN_BYTE_ARRAY, INT96 -> {
                var values = Arrays.copyOf(arrays, size);
                yield hasNulls ? batch.fixed(leaf, values, validity) : batch.fixed(leaf, values);
            }
        };
    }
}
