package dev.gyre.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

class DatabaseTest {
    private static byte[] key(long range, int row) {
        return ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(range)
                .putInt(row)
                .array();
    }

    /** Each range tombstone slows down the next scan, and a rescale moves thousands of ranges. */
    @ParameterizedTest
    @CsvSource({"10, 0", "5000, 1"})
    void onlyALargeRangeLeavesARangeTombstoneWhenItMoves(int rows, long tombstones, @TempDir Path folder)
            throws IOException, RocksDBException {
        RocksDB.loadLibrary();
        var memory = new SharedMemory(64 << 20);
        try (var source = new Database(Database.newDirectory(folder), memory, 0, () -> {});
                var target = new Database(Database.newDirectory(folder), memory, 0, () -> {})) {
            long range = source.newRange();
            try (var batch = source.newBatch()) {
                for (int row = 0; row < rows; row++) {
                    batch.set(key(range, row), new byte[] {1});
                }
                batch.commit();
            }

            long moved = source.move(range, rows, target);

            assertThat(source.get(key(range, rows - 1))).isNull();
            assertThat(target.get(key(moved, rows - 1))).containsExactly(1);
            source.checkpoint(folder.resolve("checkpoint"));
            assertThat(rangeTombstonesIn(folder.resolve("checkpoint"))).isEqualTo(tombstones);
        } finally {
            memory.close();
        }
    }

    private static long rangeTombstonesIn(Path checkpoint) throws IOException, RocksDBException {
        long count = 0;
        try (var files = Files.newDirectoryStream(checkpoint, "*.sst");
                var options = new Options()) {
            for (var file : files) {
                try (var reader = new SstFileReader(options)) {
                    reader.open(file.toString());
                    count += reader.getTableProperties().getNumRangeDeletions();
                }
            }
        }
        return count;
    }
}
