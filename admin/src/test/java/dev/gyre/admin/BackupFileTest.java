package dev.gyre.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupFileTest {
    private static final byte[] STATE = "{\"type\":\"store\",\"values\":{\"ä\":\"1\"}}".getBytes(UTF_8);

    @TempDir
    private Path folder;

    private Path written() throws IOException {
        var file = Files.writeString(folder.resolve("backup.json"), "an earlier backup");
        BackupFile.write(file, STATE);
        return file;
    }

    @Test
    void backupIsPlainJsonAndReadsBack() throws IOException {
        var file = written();
        assertThat(new ObjectMapper().readTree(file.toFile()).at("/values/ä").asText())
                .isEqualTo("1");
        assertThat(BackupFile.read(file)).isEqualTo(STATE);
        assertThat(folder).isDirectoryNotContaining("glob:**.part");
    }

    @Test
    void fileOfAKilledBackupIsDeletedByTheNext() throws IOException {
        var killed = Files.writeString(folder.resolve("backup.json.123.part"), "{");
        var other = Files.writeString(folder.resolve("backup.json.old.123.part"), "{");
        written();
        assertThat(killed).doesNotExist();
        assertThat(other).exists();
    }

    @Test
    void fileOfARunningBackupIsKept() throws IOException {
        var file = folder.resolve("backup.json");
        BackupFile.write(file, "", out -> {
            BackupFile.write(file, "{\"other\":1}".getBytes(UTF_8));
            out.write(STATE);
        });
        assertThat(BackupFile.read(file)).isEqualTo(STATE);
    }

    @Test
    void targetWithoutRoomIsNamed() {
        var file = folder.resolve("backup.json");
        assertThatIOException()
                .isThrownBy(() -> BackupFile.requireRoom(file, 1L << 62))
                .withMessageContainingAll(file.toString(), "Free some space");
        assertThatIOException()
                .isThrownBy(() -> BackupFile.write(file, "", out -> {
                    throw new IOException("No space left on device");
                }))
                .withMessageContainingAll(file.toString(), "No space left on device", "Free some space");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void everyTruncationIsRefused() throws IOException {
        var file = written();
        var whole = Files.readAllBytes(file);
        for (int length = 0; length < whole.length - "\n".length(); length++) {
            Files.write(file, Arrays.copyOf(whole, length));
            assertThatIOException().isThrownBy(() -> BackupFile.read(file)).withMessageContaining("backup.json");
        }
    }

    @Test
    void binaryBackupReadsBackUnlessItIsTruncatedOrChanged() throws IOException {
        var file = folder.resolve("backup");
        var content = "gyre-replica-backup-1\n\0\r\n".getBytes(UTF_8);
        BackupFile.write(file, content);
        assertThat(BackupFile.read(file)).isEqualTo(content);

        var whole = Files.readAllBytes(file);
        for (int length = 0; length < whole.length - "\n".length(); length++) {
            Files.write(file, Arrays.copyOf(whole, length));
            assertThatIOException().isThrownBy(() -> BackupFile.read(file)).withMessageContaining(file.toString());
        }
        Files.writeString(file, new String(whole, UTF_8).replace("\r\n", "\n"));
        assertThatIOException().isThrownBy(() -> BackupFile.read(file)).withMessageContaining("binary file");
    }

    @Test
    void changedContentIsRefused() throws IOException {
        var file = written();
        Files.writeString(file, Files.readString(file).replace("\"1\"", "\"2\""));
        assertThatIOException().isThrownBy(() -> BackupFile.read(file)).withMessageContaining("checksum");
    }

    @Test
    void fileWithoutAChecksumMayHaveAnyKey() throws IOException {
        var json = "{\"type\":\"store\",\"\\uD83D\":1,\"" + "k".repeat(60_000) + "\":2}";
        assertThat(BackupFile.read(Files.writeString(folder.resolve("old"), json)))
                .isEqualTo(json.getBytes(UTF_8));
    }
}
