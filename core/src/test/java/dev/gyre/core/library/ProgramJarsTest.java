package dev.gyre.core.library;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgramJarsTest {
    @TempDir
    Path folder = Path.of("");

    private Path jar(String name, String classPath) throws IOException {
        var manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, classPath);
        var path = folder.toRealPath().resolve(name);
        Files.createDirectories(requireNonNull(path.getParent()));
        new JarOutputStream(Files.newOutputStream(path), manifest).close();
        return path;
    }

    @Test
    void jarsAreFoundThroughManifestsAndTheModulePath() throws IOException {
        var app = jar("app.jar", "lib/a%20b.jar missing.jar");
        var library = jar("lib/a b.jar", "../app.jar");
        var module = jar("modules/m.jar", "");
        var classPath = app + File.pathSeparator + Files.writeString(folder.resolve("notes.txt"), "no jar");

        assertThat(ProgramJars.of(
                        classPath, folder.toRealPath().resolve("modules").toString()))
                .containsExactly(app, library, module);
    }
}
