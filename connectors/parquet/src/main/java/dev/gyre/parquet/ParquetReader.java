package dev.gyre.parquet;

import dev.gyre.formats.mapping.DataType;
import dev.gyre.formats.mapping.Layout;
import dev.gyre.formats.mapping.Mapping;
import dev.gyre.formats.mapping.SchemaMismatch;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.api.RawRecord;
import dev.gyre.stream.io.BinaryFormat;
import dev.hardwood.HardwoodContext;
import dev.hardwood.InputFile;
import dev.hardwood.reader.ParquetFileReader;
import dev.hardwood.reader.RowReader;
import dev.hardwood.schema.ColumnProjection;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;

/** The reader of the rows of one Parquet file. It fetches only the columns that the record has. */
final class ParquetReader<T> implements BinaryFormat.Reader<T> {
    /** The size up to which a file is fetched whole, since that is faster than a further request. */
    private static final int SMALL_FILE_BYTES = 256 << 10;

    private final Class<T> type;
    private final String name;
    private final HardwoodContext context = HardwoodContext.create(1);
    private final ParquetFileReader file;
    private final UnaryOperator<Object> toRecord;
    private final RowReader rows;
    private long rowNumber;

    /** Returns the input of the library, which would make four requests even for a tiny file. */
    private static InputFile input(BinaryFormat.Content content) {
        return new Input(
                content,
                content.size() <= SMALL_FILE_BYTES
                        ? Optional.of(ByteBuffer.wrap(content.read(0, (int) content.size())))
                        : Optional.empty());
    }

    private record Input(BinaryFormat.Content content, Optional<ByteBuffer> whole) implements InputFile {
        @Override
        public void open() {}

        @Override
        public ByteBuffer readRange(long offset, int length) throws EOFException {
            if (offset < 0 || length < 0 || offset > length() - length) {
                throw new EOFException(name() + " refers to bytes beyond its end");
            }
            return whole.map(bytes -> bytes.slice((int) offset, length))
                    .orElseGet(() -> ByteBuffer.wrap(content.read(offset, length)));
        }

        @Override
        public long length() {
            return content.size();
        }

        @Override
        public String name() {
            return content.name();
        }

        @Override
        public void close() {}
    }

    ParquetReader(Class<T> type, DataType.Struct struct, BinaryFormat.Content content, long skip) throws IOException {
        this.type = type;
        this.name = content.name();
        this.rowNumber = skip;
        boolean isOpen = false;
        ParquetFileReader opened = null;
        try {
            opened = ParquetFileReader.open(input(content), context);
            this.file = opened;
            var calendar = StoredCalendar.of(file.getFileMetaData().keyValueMetadata());
            var fields = new ReadSchema(calendar).fields(file.getFileSchema().getRootNode());
            this.toRecord = Mapping.reader(struct, FolderLayout.of(struct, fields, content.folderColumns()));
            this.rows = file.buildRowReader()
                    .projection(projection(struct, fields))
                    .skip(skip)
                    .build();
            isOpen = true;
        } catch (SchemaMismatch e) {
            throw new PermanentFailure(
                    name,
                    "cannot be read as " + type.getSimpleName() + ": " + e.getMessage()
                            + FolderLayout.hint(struct, content),
                    e);
        } catch (RuntimeException | OutOfMemoryError e) {
            throw malformed(e);
        } finally {
            if (!isOpen) {
                try {
                    if (opened != null) {
                        opened.close();
                    }
                } finally {
                    context.close();
                }
            }
        }
    }

    private static ColumnProjection projection(DataType.Struct struct, List<Layout.Field> fields) {
        var names = struct.fields().stream()
                .flatMap(component -> Mapping.fieldOf(component, fields).stream())
                .map(Layout.Field::name)
                .toList();
        // A projection cannot be empty, and takes a dot for the separator of nested names.
        return names.isEmpty() || names.stream().anyMatch(field -> field.contains("."))
                ? ColumnProjection.all()
                : ColumnProjection.columns(names.toArray(String[]::new));
    }

    /** Returns the exception for a failure of the library. A lack of a feature or of memory is not the file's fault. */
    private IOException malformed(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError) {
                // A restart would fail in the same way, and the library's threads may keep what they have allocated.
                throw new PermanentFailure(
                        name,
                        "cannot be read, because the heap has run out. Each partition holds the record's columns of two row"
                                + " groups: raise -Xmx, use fewer partitions, or write smaller row groups",
                        failure);
            }
            if (cause instanceof UnsupportedOperationException) {
                throw new PermanentFailure(name, "cannot be read: " + cause.getMessage(), failure);
            }
        }
        return new IOException("it is not valid Parquet: " + failure.getMessage(), failure);
    }

    @Override
    public boolean next(Output<T> out) throws IOException {
        try {
            if (!rows.hasNext()) {
                return false;
            }
            rows.next();
        } catch (RuntimeException | OutOfMemoryError e) {
            throw malformed(e);
        }
        rowNumber++;
        T record;
        try {
            record = type.cast(toRecord.apply(rows));
        } catch (RuntimeException e) {
            out.reject(RawRecord.of("row " + rowNumber + " of " + name, describeRow()), e);
            return true;
        }
        out.emit(record);
        return true;
    }

    private String describeRow() {
        var text = new StringJoiner(", ");
        for (int i = 0; i < rows.getFieldCount(); i++) {
            try {
                var value = rows.getValue(i);
                text.add(rows.getFieldName(i) + " = "
                        + (value instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : value));
            } catch (RuntimeException e) {
                text.add(rows.getFieldName(i) + " is unreadable: " + e.getMessage());
            }
        }
        return text.toString();
    }

    @Override
    public void close() throws IOException {
        try (context;
                file) {
            rows.close();
        }
    }
}
