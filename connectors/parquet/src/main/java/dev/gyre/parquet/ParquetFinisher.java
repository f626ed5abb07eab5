package dev.gyre.parquet;

import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.io.OutputFormat;
import dev.hardwood.OutputFile;
import dev.hardwood.metadata.CompressionCodec;
import dev.hardwood.writer.ListBuilder;
import dev.hardwood.writer.MapBuilder;
import dev.hardwood.writer.ParquetFileWriter;
import dev.hardwood.writer.StructBuilder;
import dev.hardwood.writer.WriterConfig;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;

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
        var in = new StagedRows.Frames(staged);
        var root = StagedRows.readHeader(in);
        try (var writer = ParquetFileWriter.create(new StreamFile(file), WrittenSchema.of(root), CONFIG)) {
            var rows = writer.rowWriter();
            for (var row = in.next(); row.isPresent(); row = in.next()) {
                var values = row.get();
                rows.writeRow(builder -> copyFields(root, values, builder));
            }
        }
    }

    private static void copyFields(Column struct, BytesIn in, StructBuilder out) {
        for (int i = 0; i < struct.children().size(); i++) {
            var column = struct.children().get(i);
            if (StagedRows.readIsNull(column, in)) {
                out.setNull(i);
                continue;
            }
            switch (column.shape()) {
                case SINGLE -> copyLeaf(column.leaf().orElseThrow(), in, out, i);
                case STRUCT -> out.setStruct(i, inner -> copyFields(column, in, inner));
                case LIST -> out.setList(i, inner -> copyElements(column.content(), in, inner));
                case MAP -> out.setMap(i, inner -> copyEntries(column, in, inner));
            }
        }
    }

    private static void copyLeaf(Leaf leaf, BytesIn in, StructBuilder out, int field) {
        switch (leaf.physical()) {
            case BOOLEAN -> out.setBoolean(field, in.readByte() != 0);
            case INT32 -> out.setInt(field, (int) in.readZigzag());
            case INT64 -> out.setLong(field, in.readZigzag());
            case FLOAT -> out.setFloat(field, Float.intBitsToFloat(in.readInt()));
            case DOUBLE -> out.setDouble(field, in.readDouble());
            case BYTE_ARRAY, FIXED_LEN_BYTE_ARRAY, INT96 -> out.setBinary(field, in.readBytes());
        }
    }

    private static void copyElements(Column element, BytesIn in, ListBuilder out) {
        for (int left = in.readCount(1); left > 0; left--) {
            if (StagedRows.readIsNull(element, in)) {
                out.addNull();
                continue;
            }
            switch (element.shape()) {
                case SINGLE -> copyLeaf(element.leaf().orElseThrow(), in, out);
                case STRUCT -> out.addStruct(inner -> copyFields(element, in, inner));
                case LIST -> out.addList(inner -> copyElements(element.content(), in, inner));
                case MAP -> out.addMap(inner -> copyEntries(element, in, inner));
            }
        }
    }

    private static void copyLeaf(Leaf leaf, BytesIn in, ListBuilder out) {
        switch (leaf.physical()) {
            case BOOLEAN -> out.addBoolean(in.readByte() != 0);
            case INT32 -> out.addInt((int) in.readZigzag());
            case INT64 -> out.addLong(in.readZigzag());
            case FLOAT -> out.addFloat(Float.intBitsToFloat(in.readInt()));
            case DOUBLE -> out.addDouble(in.readDouble());
            case BYTE_ARRAY, FIXED_LEN_BYTE_ARRAY, INT96 -> out.addBinary(in.readBytes());
        }
    }

    private static void copyEntries(Column map, BytesIn in, MapBuilder out) {
        for (int left = in.readCount(1); left > 0; left--) {
            out.addEntry(inner -> copyFields(map.children().getFirst(), in, inner));
        }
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
