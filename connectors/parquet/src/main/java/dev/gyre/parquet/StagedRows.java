package dev.gyre.parquet;

import dev.gyre.formats.mapping.DataType;
import dev.gyre.formats.mapping.Scalar;
import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.BytesOut;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of the rows of a file that has not rolled yet. Unlike Parquet, it is complete after any row. Its header is the
 * schema, so a later version of the program can finish the file.
 *
 * <p>The header and each row follow their length. An optional value begins with a byte that says whether it is present. Byte
 * arrays, lists and maps begin with their size.
 */
final class StagedRows {
    /** The name under which snapshots know this encoding. */
    static final String NAME = "parquet rows 1";

    private StagedRows() {}

    static byte[] header(Column root) {
        return frame(out -> writeColumn(root, out));
    }

    static byte[] encode(Column root, Object row) {
        return frame(out -> write(root, row, out));
    }

    private static byte[] frame(Consumer<BytesOut> content) {
        var out = new BytesOut();
        out.writeInt(0);
        content.accept(out);
        out.setInt(0, out.size() - Integer.BYTES);
        return out.toBytes();
    }

    static Column readHeader(DataInputStream staged) throws IOException {
        return readColumn(nextFrame(staged).orElseThrow(() -> new EOFException("a staged file has no schema")));
    }

    /** Returns the values of the next row, or empty at the end of the file. */
    static Optional<List<?>> readRow(Column root, DataInputStream staged) throws IOException {
        return nextFrame(staged).map(in -> (List<?>) read(root, in));
    }

    private static Optional<BytesIn> nextFrame(DataInputStream staged) throws IOException {
        var length = staged.readNBytes(Integer.BYTES);
        if (length.length == 0) {
            return Optional.empty();
        }
        var bytes = new byte[new BytesIn(length, NAME).readInt()];
        staged.readFully(bytes);
        return Optional.of(new BytesIn(bytes, NAME));
    }

    private static void writeColumn(Column column, BytesOut out) {
        out.writeString(column.name());
        out.writeByte(column.isOptional() ? 1 : 0);
        out.writeString(column.shape().name());
        column.single()
                .ifPresentOrElse(
                        single -> {
                            out.writeString(single.kind().name());
                            out.writeInt(single.precision());
                            out.writeInt(single.scale());
                        },
                        () -> out.writeInt(column.children().size()));
        column.children().forEach(child -> writeColumn(child, out));
    }

    private static Column readColumn(BytesIn in) {
        var name = in.readString();
        boolean isOptional = in.readByte() != 0;
        var shape = Column.Shape.valueOf(in.readString());
        if (shape == Column.Shape.SINGLE) {
            return Column.of(
                    name, new DataType.Single(Scalar.valueOf(in.readString()), in.readInt(), in.readInt()), isOptional);
        }
        var children = new ArrayList<Column>();
        for (int left = in.readInt(); left > 0; left--) {
            children.add(readColumn(in));
        }
        return Column.group(name, isOptional, shape, children);
    }

    private static void write(Column column, @Nullable Object value, BytesOut out) {
        if (column.isOptional()) {
            out.writeByte(value == null ? 0 : 1);
        }
        switch (value) {
            case null -> {}
            case Boolean flag -> out.writeByte(flag ? 1 : 0);
            case Integer number -> out.writeZigzag(number);
            case Long number -> out.writeZigzag(number);
            case Float number -> out.writeInt(Float.floatToRawIntBits(number));
            case Double number -> out.writeDouble(number);
            case byte[] bytes -> out.writeBytes(bytes);
            default -> {
                var values = (List<?>) value;
                boolean isStruct = column.shape() == Column.Shape.STRUCT;
                if (!isStruct) {
                    out.writeVarint(values.size());
                }
                for (int i = 0; i < values.size(); i++) {
                    write(column.children().get(isStruct ? i : 0), values.get(i), out);
                }
            }
        }
    }

    private static @Nullable Object read(Column column, BytesIn in) {
        if (column.isOptional() && in.readByte() == 0) {
            return null;
        }
        if (column.leaf().isPresent()) {
            return switch (column.leaf().get().physical()) {
                case BOOLEAN -> in.readByte() != 0;
                case INT32 -> (int) in.readZigzag();
                case INT64 -> in.readZigzag();
                case FLOAT -> Float.intBitsToFloat(in.readInt());
                case DOUBLE -> in.readDouble();
                case BYTE_ARRAY, FIXED_LEN_BYTE_ARRAY, INT96 -> in.readBytes();
            };
        }
        boolean isStruct = column.shape() == Column.Shape.STRUCT;
        int size = isStruct ? column.children().size() : in.readCount(1);
        var values = new ArrayList<@Nullable Object>(size);
        for (int i = 0; i < size; i++) {
            values.add(read(column.children().get(isStruct ? i : 0), in));
        }
        return values;
    }
}
