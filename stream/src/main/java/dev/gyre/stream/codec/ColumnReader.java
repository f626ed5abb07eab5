package dev.gyre.stream.codec;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the columns that a {@link ColumnWriter} has written, in the same order. Each method fills the beginning of an
 * array, and throws a {@link CodecException} when the bytes are no such column. For one thread.
 */
public final class ColumnReader {
    private final Types types;
    private final BytesIn in;
    private final int rows;
    private final ScratchColumns scratch;
    private final ValueReader values;
    private final List<@Nullable Object[]> stringColumns = new ArrayList<>();

    ColumnReader(Types types, BytesIn in, int rows, ScratchColumns scratch) {
        this.types = types;
        this.in = in;
        this.rows = rows;
        this.scratch = scratch;
        this.values = new ValueReader(types, in);
    }

    /** Reads a column of numbers. */
    public void read(long[] column) {
        PackedLongs.read(in, column, rows);
    }

    /** Reads a column of hashes. */
    public void readHashes(int[] column) {
        if (in.readVarint(0, 1, "whether there are hashes") == 0) {
            Arrays.fill(column, 0, rows, 0);
        } else {
            int at = in.take(rows * Integer.BYTES, "a column");
            ColumnTags.ints(in.array(), at, rows).get(column, 0, rows);
        }
    }

    /** Reads a column of values. The array must not change until the last column is read, which may be a copy of it. */
    public void read(@Nullable Object[] column) {
        read(column, 0);
    }

    private void read(@Nullable Object[] column, int depth) {
        int encoding = in.readByte();
        switch (encoding) {
            case ColumnTags.VALUES -> readValues(column);
            case ColumnTags.LONGS -> readLongs(column);
            case ColumnTags.LATIN1 -> readLatin1(column);
            case ColumnTags.SAME_STRINGS -> {
                int number = in.readVarint(0, stringColumns.size() - 1, "a column of strings");
                System.arraycopy(stringColumns.get(number), 0, column, 0, rows);
            }
            case ColumnTags.RECORDS -> readRecords(column, depth);
            default -> throw in.malformed("no encoding of columns is " + encoding);
        }
    }

    private long[] numbers() {
        var numbers = scratch.take(rows);
        read(numbers);
        return numbers;
    }

    private void readValues(@Nullable Object[] column) {
        for (int i = 0; i < rows; i++) {
            column[i] = values.read();
        }
    }

    private void readLongs(@Nullable Object[] column) {
        var numbers = numbers();
        for (int i = 0; i < rows; i++) {
            column[i] = numbers[i];
        }
    }

    @SuppressWarnings("deprecation") // this constructor is right for Latin-1, and small enough to be inlined
    private void readLatin1(@Nullable Object[] column) {
        var lengths = numbers();
        for (int i = 0; i < rows; i++) {
            if (lengths[i] < 0 || lengths[i] > in.remaining()) {
                throw in.malformed(
                        "cut off: a text of " + lengths[i] + " bytes, where " + in.remaining() + " are left");
            }
            int length = (int) lengths[i];
            column[i] = new String(in.array(), 0, in.take(length, "a text"), length);
        }
        stringColumns.add(column);
    }

    private void readRecords(@Nullable Object[] records, int depth) {
        int at = in.offset();
        if (depth >= ColumnTags.MAX_DEPTH) {
            throw in.malformed("columns lie more than " + ColumnTags.MAX_DEPTH + " deep in each other");
        }
        var form = readForm();
        var components = form.components();
        var columns = new Object[components.length];
        for (int i = 0; i < columns.length; i++) {
            if (components[i].getType().isPrimitive()) {
                columns[i] = numbers();
            } else {
                var objects = new Object[rows];
                read(objects, depth + 1);
                columns[i] = objects;
            }
        }
        var transposer = form.transposer();
        try {
            transposer.join(new RecordTransposer.Table(rows, records, columns));
        } catch (RuntimeException | AssertionError e) {
            throw new CodecException(in.what(), at, form.type().getName() + " refuses what was written: " + e, e);
        }
    }

    private RegisteredRecord readForm() {
        int at = in.offset();
        var name = in.readString();
        var layout = in.readString();
        if (!(types.named(name).orElse(null) instanceof RegisteredRecord form)) {
            throw in.malformed(
                    at, "\"" + name + "\" is no record among the types of this job (" + types.names() + "): add it");
        }
        if (!form.layout().equals(layout) || !form.canBeTransposed()) {
            throw in.malformed(
                    at,
                    "the sender has " + name + layout + ", and this process " + name + form.layout()
                            + ": run the same version of the job in all processes");
        }
        return form;
    }
}
