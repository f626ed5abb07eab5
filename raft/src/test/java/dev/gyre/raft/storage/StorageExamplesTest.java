package dev.gyre.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.gyre.core.MemoryStorage;
import dev.gyre.raft.core.Membership;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples in the Javadoc of this package. */
class StorageExamplesTest {
    static final class LongCodec implements EntryCodec<Long> {
        @Override
        public int maxBytes() {
            return Long.BYTES;
        }

        @Override
        public byte[] encode(Long value) {
            return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
        }

        @Override
        public Long decode(byte[] bytes) {
            if (bytes.length != Long.BYTES) {
                throw new IllegalArgumentException("expected 8 bytes, but got " + bytes.length);
            }
            return ByteBuffer.wrap(bytes).getLong();
        }
    }

    @Test
    void codecDecodesOnlyWhatItHasEncoded() {
        var codec = new LongCodec();
        assertThat(codec.decode(codec.encode(42L))).isEqualTo(42);
        assertThatIllegalArgumentException().isThrownBy(() -> codec.decode(new byte[3]));
    }

    @Test
    void readerRestoresTheStateAtTheTimeOfTheSnapshot() throws IOException {
        long total = 42;
        long copy = total;
        SnapshotWriter writer = out -> new DataOutputStream(out).writeLong(copy);
        SnapshotReader<Long> reader = in -> new DataInputStream(in).readLong();

        var stored = new ByteArrayOutputStream();
        writer.write(stored);
        assertThat(reader.read(new ByteArrayInputStream(stored.toByteArray()))).isEqualTo(total);
    }

    @Test
    void printerDescribesTheLogInAFolder(@TempDir Path folder) throws IOException {
        var storage = new MemoryStorage();
        RaftLog.open(storage, RaftLogSettings.of("raft/n1", Membership.of(List.of("n1"))), new LongCodec());
        for (var name : storage.list()) {
            var content = FileReads.readAll(storage, name);
            var bytes = new byte[content.remaining()];
            content.get(bytes);
            Files.write(folder.resolve("raft." + name), bytes);
        }
        var lines = new ArrayList<String>();

        try (var files = new FolderFiles(folder)) {
            var reader = new RaftLogReader(files, "raft");
            new RaftLogPrinter(lines::add).print(reader, RaftLogPrinter.Selection.LAST);
        }

        assertThat(lines).contains("owner      raft/n1").anyMatch(line -> line.startsWith("state      sound"));
    }
}
