package dev.gyre.parquet;

import dev.gyre.stream.io.OutputFormat;
import dev.hardwood.OutputFile;
import dev.hardwood.metadata.CompressionCodec;
import dev.hardwood.writer.ParquetFileWriter;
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

    /** The staged bytes that are turned into columns at a time: few enough to stay in the processor's cache. */
    static final int BATCH_BYTES = 32 << 10;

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
            var rows = new ColumnBuffer(root);
            var columns = writer.columnWriter();
            while (fill(rows, in)) {
                columns.writeBatch(batch -> rows.moveTo(batch, 0));
            }
        }
    }

    /** Reads the next batch, and returns whether it has any rows. */
    private static boolean fill(ColumnBuffer rows, StagedRows.Frames in) throws IOException {
        for (long bytes = 0; bytes < BATCH_BYTES; ) {
            var row = in.next();
            if (row.isEmpty()) {
                break;
            }
            bytes += Integer.BYTES + row.get().remaining();
            rows.read(row.get());
        }
        return rows.size() > 0;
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
