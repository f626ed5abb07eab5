package dev.gyre.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.StorageException;
import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.state.DiskState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChangeLogTest {
    private final BytesOut appended = new BytesOut();
    private Path directory;
    private Database database;
    private ChangeLog log;

    /** Fills a log with enough chunks for several rounds of concurrent reads. */
    @BeforeEach
    void fill(@TempDir Path parent) {
        directory = parent;
        var unused = new RocksDbProvider().create(new DiskState.Settings(parent, 8 << 20, 0), Types.builtIn());
        database = new Database(parent, 8 << 20);
        log = new ChangeLog(database);
        var random = new Random(1);
        for (int i = 0; i < 200; i++) {
            var entry = new byte[random.nextInt(10_000)];
            random.nextBytes(entry);
            appended.append(entry, 0, entry.length);
            log.append(entry);
            log.trim();
        }
    }

    @AfterEach
    void close() {
        database.close();
    }

    private byte[] copy() {
        var out = new BytesOut();
        log.copyTo(new ValueWriter(Types.builtIn(), out, "test"));
        return out.toBytes();
    }

    @Test
    void copiesItsEntriesInOrder() {
        assertThat(copy()).isEqualTo(appended.toBytes());
    }

    @Test
    void damagedChunkFailsTheCopy() throws IOException {
        try (var files = Files.find(directory, 2, (path, attributes) -> path.endsWith("changes-1"))) {
            var file = files.findFirst().orElseThrow();
            var bytes = Files.readAllBytes(file);
            bytes[bytes.length / 2]++;
            Files.write(file, bytes);
        }

        assertThatThrownBy(this::copy).isInstanceOf(StorageException.class).hasMessageContaining("checksum mismatch");
    }
}
