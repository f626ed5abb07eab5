package dev.gyre.core.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFilesTest {
    @TempDir
    Path folder;

    @Test
    void namesOfAllFoldersAboveOnTheSameDiskAreSynced() throws IOException {
        var inner = Files.createDirectories(folder.resolve("data/gyre/n1")).toRealPath();
        assertThat(DurableFiles.foldersAbove(inner))
                .startsWith(
                        folder.resolve("data/gyre").toRealPath(),
                        folder.resolve("data").toRealPath(),
                        folder.toRealPath())
                .allSatisfy(above -> assertThat(Files.getFileStore(above)).isEqualTo(Files.getFileStore(inner)));
    }

    /** Like the file systems of Windows, that of a zip file cannot open a folder. */
    @Test
    void fileIsReplacedWhereAFolderCannotBeOpened() throws IOException {
        try (var zip = FileSystems.newFileSystem(folder.resolve("disk.zip"), Map.of("create", true))) {
            var inner = Files.createDirectories(zip.getPath("/data/n1"));
            assertThatThrownBy(() -> FileChannel.open(inner).close()).isInstanceOf(IOException.class);
            var file = Files.writeString(inner.resolve("file"), "old");

            DurableFiles.replace(Files.writeString(inner.resolve("next"), "new"), file);
            DurableFiles.syncPath(inner);

            assertThat(Files.readString(file)).isEqualTo("new");
        }
    }

    @Test
    void fileSystemWithoutASyncForFoldersIsAccepted() throws IOException {
        var proc = Path.of("/proc/self");
        assumeTrue(Files.isDirectory(proc), "This test needs the proc file system of Linux.");
        try (var channel = FileChannel.open(proc)) {
            assertThatThrownBy(() -> channel.force(true)).isInstanceOf(IOException.class);
        }
        DurableFiles.syncFolder(proc);
    }

    @Test
    void otherFailuresOfASyncAreReported() {
        assertThatThrownBy(() -> DurableFiles.syncFolder(folder.resolve("missing")))
                .isInstanceOf(NoSuchFileException.class);
    }
}
