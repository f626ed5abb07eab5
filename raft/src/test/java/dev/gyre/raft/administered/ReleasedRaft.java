package dev.gyre.raft.administered;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.ToolProvider;

/**
 * Loads the Raft module of an earlier commit, and the tests of this package on top of it. Everything else, including the
 * simulator, is the current code.
 */
final class ReleasedRaft extends URLClassLoader {
    private static final String RAFT = "dev.gyre.raft.";

    private ReleasedRaft(Path classes) throws IOException {
        super(
                new URL[] {
                    classes.toUri().toURL(),
                    ReleasedRaft.class.getProtectionDomain().getCodeSource().getLocation()
                },
                ReleasedRaft.class.getClassLoader());
    }

    /** Compiles the Raft module of {@code commit} in an empty folder. */
    static ReleasedRaft of(String commit, Path folder) throws IOException, InterruptedException {
        var archive = folder.resolve("sources.zip").toAbsolutePath();
        var log = folder.resolve("git.log");
        int code = new ProcessBuilder(
                        "git",
                        "-C",
                        "..",
                        "archive",
                        "--format=zip",
                        "--output=" + archive,
                        commit,
                        "raft/src/main/java/dev")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start()
                .waitFor();
        assertThat(code)
                .as(
                        "commit %s is not in this clone: run \"git fetch --unshallow\". git: %s",
                        commit, Files.readString(log))
                .isZero();
        var classes = Files.createDirectory(folder.resolve("classes"));
        compile(archive, classes);
        return new ReleasedRaft(classes);
    }

    private static void compile(Path archive, Path classes) throws IOException {
        var compiler = ToolProvider.getSystemJavaCompiler();
        var classPath = System.getProperty("java.class.path");
        var options = List.of("-nowarn", "-proc:none", "-parameters", "-d", classes.toString(), "-cp", classPath);
        var messages = new StringWriter();
        try (var files = compiler.getStandardFileManager(null, null, null);
                var zip = FileSystems.newFileSystem(archive);
                var all = Files.walk(zip.getPath("/"))) {
            var sources = files.getJavaFileObjectsFromPaths(
                    all.filter(file -> file.toString().endsWith(".java")).toList());
            assertThat(compiler.getTask(messages, files, null, options, null, sources)
                            .call())
                    .as("the release compiles: %s", messages)
                    .isTrue();
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            if (name.startsWith(RAFT)) {
                var loaded = findLoadedClass(name);
                return loaded == null ? findClass(name) : loaded;
            }
            return super.loadClass(name, resolve);
        }
    }
}
