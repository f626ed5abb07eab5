package dev.gyre.parquet;

import dev.gyre.formats.mapping.DataType;
import dev.gyre.formats.mapping.Mapping;
import dev.gyre.stream.io.BinaryFormat;
import dev.gyre.stream.io.CompleteFiles;
import dev.gyre.stream.io.FileSink;
import dev.gyre.stream.io.OutputFormat;
import java.io.IOException;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The format of Parquet files whose rows are records of one class, for {@link FileSink} and {@link CompleteFiles}.
 *
 * <pre>{@code
 * var format = Parquet.of(Click.class);
 * Sink<Click> sink = FileSink.of(folder, format);
 * Source<Click> source = CompleteFiles.in(folder).as(format);
 * }</pre>
 *
 * <p>The schema of written files is derived from the record, and their pages are compressed with Zstandard. Reading fetches
 * only the columns that the record has. A file whose schema does not fit fails the job, and a row that is not a valid
 * record is {@linkplain dev.gyre.stream.api.Output#reject rejected}.
 *
 * <p>Instances are immutable. See {@code docs/reference/connectors/parquet.md}.
 *
 * @param <T> the type of the records
 * @since 0.3.0
 */
public final class Parquet<T> implements OutputFormat<T>, BinaryFormat<T> {
    private final Class<T> type;
    private final DataType.Struct struct;
    private final Column root;
    private final UnaryOperator<Object> toRow;

    private Parquet(Class<T> type, DataType.Struct struct) {
        this.type = type;
        this.struct = struct;
        this.root = Column.of(type.getSimpleName(), struct, false);
        this.toRow = Mapping.writer(struct, root.layout());
    }

    /**
     * Returns the format of the given records.
     *
     * @throws IllegalArgumentException if {@code type} is not a record, or has a component of an unsupported type
     */
    public static <T> Parquet<T> of(Class<T> type) {
        if (!type.isRecord()) {
            throw new IllegalArgumentException(type.getName() + " is not a record");
        }
        return new Parquet<>(type, (DataType.Struct) DataType.of(type));
    }

    @Override
    public String suffix() {
        return ".parquet";
    }

    /** Returns the schema, in the form that the {@link #finisher} reads. */
    @Override
    public byte[] header() {
        return StagedRows.header(root);
    }

    /** Returns an encoder of rows, which the {@link #finisher} turns into columns. */
    @Override
    public Encoder<T> newEncoder() {
        root.children().forEach(column -> column.requireWritable(""));
        return toRow.andThen(StagedRows.encoder(root))::apply;
    }

    @Override
    public Optional<Finisher> finisher() {
        return Optional.of(new ParquetFinisher());
    }

    @Override
    public Reader<T> open(Content file, long skip) throws IOException {
        return new ParquetReader<>(type, struct, file, skip);
    }
}
