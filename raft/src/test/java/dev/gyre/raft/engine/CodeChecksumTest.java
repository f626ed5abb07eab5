package dev.gyre.raft.engine;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CodeChecksumTest {
    static final class Machine {}

    /** Returns the checksum of a copy of the machine, in a new folder that has one further file. */
    private static long checksum(Path root, String further, String content) throws Exception {
        var name = Machine.class.getName().replace('.', '/') + ".class";
        var folder = Files.createTempDirectory(root, "classes");
        Files.createDirectories(folder.resolve(Machine.class.getPackageName().replace('.', '/')));
        try (var in = requireNonNull(Machine.class.getResourceAsStream("/" + name))) {
            Files.copy(in, folder.resolve(name));
        }
        Files.writeString(folder.resolve(further), content);
        try (var loader = new URLClassLoader(new URL[] {folder.toUri().toURL()}, null)) {
            return CodeChecksum.of(loader.loadClass(Machine.class.getName()));
        }
    }

    @Test
    void classOfAnotherPackageCounts(@TempDir Path root) throws Exception {
        assertThat(checksum(root, "dev/Fees.class", "10")).isNotEqualTo(checksum(root, "dev/Fees.class", "15"));
    }

    @Test
    void locationAndOtherFilesDoNotCount(@TempDir Path root) throws Exception {
        assertThat(checksum(root, "dev/server.log", "one")).isEqualTo(checksum(root, "dev/server.log", "two"));
    }
}
