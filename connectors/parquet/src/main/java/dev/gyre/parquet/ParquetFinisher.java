package dev.gyre.parquet;

import dev.gyre.stream.io.OutputFormat;
import dev.hardwood.OutputFile;
import dev.hardwood.metadata.CompressionCodec;
import dev.hardwood.writer.ListBuilder;
import dev.hardwood.writer.MapBuilder;
import dev.hardwood.writer.ParquetFileWriter;
import dev.hardwood.writer.StructBuilder;
import dev.hardwood.writer.WriterConfig;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.util.List;

/** Turns {@link StagedRows} into a Parquet file. It depends on no record class. */
final class ParquetFinisher implements OutputFormat.Finisher {
    /** The heap that a row group may occupy while it is collected. Each worker finishes one file at a time. */
    private static final long ROW_GROUP_BYTES =
            Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 16);

    private static final WriterConfig CONFIG = WriterConfig.builder()
            .codec(CompressionCodec.ZSTD)
            .rowGroupBufferTargetBytes(ROW_GROUP_BYTES)
            .build();

    @Override
    public String name() {
        return StagedRows.NAME;
    }

    @Override
    public void finish(InputStream staged, OutputStream file) throws IOException {
        var in = new DataInputStream(new BufferedInputStream(staged));
        var root = StagedRows.readHeader(in);
        try (var writer = ParquetFileWriter.create(new StreamFile(file), WrittenSchema.of(root), CONFIG)) {
            var rows = writer.rowWriter();
            for (var row = StagedRows.readRow(root, in); row.isPresent(); row = StagedRows.readRow(root, in)) {
                var values = row.get();
                rows.writeRow(builder -> set(root, values, builder));
            }
        }
    }

    private static void set(Column struct, List<?> values, StructBuilder out) {
        for (int i = 0; i < values.size(); i++) {
            var column = struct.children().get(i);
            switch (values.get(i)) {
                case null -> out.setNull(i);
                case Boolean flag -> out.setBoolean(i, flag);
                case Integer number -> out.setInt(i, number);
                case Long number -> out.setLong(i, number);
                case Float number -> out.setFloat(i, number);
                case Double number -> out.setDouble(i, number);
                case byte[] bytes -> out.setBinary(i, bytes);
                case List<?> fields
                when column.shape() == Column.Shape.STRUCT -> out.setStruct(i, inner -> set(column, fields, inner));
                case List<?> elements
                when column.shape() == Column.Shape.LIST ->
                    out.setList(i, inner -> add(column.content(), elements, inner));
                case Object entries -> out.setMap(i, inner -> put(column, (List<?>) entries, inner));
            }
        }
    }

    private static void add(Column column, List<?> values, ListBuilder out) {
        for (var value : values) {
            switch (value) {
                case null -> out.addNull();
                case Boolean flag -> out.addBoolean(flag);
                case Integer number -> out.addInt(number);
                case Long number -> out.addLong(number);
                case Float number -> out.addFloat(number);
                case Double number -> out.addDouble(number);
                case byte[] bytes -> out.addBinary(bytes);
                case List<?> fields
                when column.shape() == Column.Shape.STRUCT -> out.addStruct(inner -> set(column, fields, inner));
                case List<?> elements
                when column.shape() == Column.Shape.LIST ->
                    out.addList(inner -> add(column.content(), elements, inner));
                case Object entries -> out.addMap(inner -> put(column, (List<?>) entries, inner));
            }
        }
    }

    private static void put(Column map, List<?> entries, MapBuilder out) {
        entries.forEach(entry -> out.addEntry(inner -> set(map.children().getFirst(), (List<?>) entry, inner)));
    }

    /** The stream of the sink, which creates, completes and discards the file itself. */
    private static final class StreamFile implements OutputFile {
        private final WritableByteChannel channel;
        private long position;

        StreamFile(OutputStream file) {
            this.channel = Channels.newChannel(file);
        }

        @Override
        public void create() {}

        @Override
        public void write(ByteBuffer bytes) throws IOException {
            while (bytes.hasRemaining()) {
                position += channel.write(bytes);
            }
        }

        @Override
        public long position() {
            return position;
        }

        @Override
        public void close() {}

        @Override
        public void discard() {}
    }
}
