package dev.gyre.stream.life;

import dev.gyre.testsupport.ReleaseBuilder;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Loads the stream module of a release, and tests on top of it. Everything else, including Raft and the simulator, is the
 * current code.
 */
public final class ReleasedEngine extends URLClassLoader {
    private static final String COMMIT = "c6f5d1cb";
    private static final String STREAM = "dev.gyre.stream.";
    private static final String SOURCES = "stream/src/main/java";
    private static final Path TESTS = Path.of("src/test/java/dev/gyre/stream");

    /** The replacements that make the simulation compile against the release. */
    private static final List<Map.Entry<String, String>> ADAPTATIONS = List.of(
            Map.entry("import " + STREAM + "node.Deployment;", ""),
            Map.entry(" ? Deployment.LOCAL : Deployment.CLUSTER", ""),
            Map.entry(", var problem)", ")"),
            Map.entry("JobNodeSettings", "JobSettings"),
            Map.entry(STREAM + "node.", STREAM + "worker."),
            Map.entry(STREAM + "transport.", STREAM + "worker."),
            Map.entry(
                    "timestamps = timestamps.strict();",
                    "throw new AssertionError(\"the release has no strict mode\");"));

    private ReleasedEngine(URL... classes) {
        super(classes, ReleasedEngine.class.getClassLoader());
    }

    /**
     * Compiles a release in an empty folder, and loads the current classes of the tests on top of it. These must not call what
     * the release lacks.
     */
    public static ReleasedEngine of(String commit, Path folder) throws IOException, InterruptedException {
        var classes = new ReleaseBuilder(commit).compileModule("stream", folder);
        return new ReleasedEngine(
                classes.toUri().toURL(),
                ReleasedEngine.class.getProtectionDomain().getCodeSource().getLocation());
    }

    /** Compiles the simulation of this package, and as much of release c6f5d1cb as it uses, in an empty folder. */
    static ReleasedEngine compileIn(Path folder) throws IOException, InterruptedException {
        var builder = new ReleaseBuilder(COMMIT);
        builder.extract(SOURCES + "/dev", folder);
        var classPath = System.getProperty("java.class.path");
        var classes = builder.compile(
                adaptedSimulation(folder), classPath, folder, "-sourcepath", SOURCES, "-Xprefer:source");
        return new ReleasedEngine(classes.toUri().toURL());
    }

    private static List<Path> adaptedSimulation(Path folder) throws IOException {
        var originals = new ArrayList<Path>();
        try (var files = Files.list(TESTS.resolve("life"))) {
            files.filter(file -> !file.endsWith("ReleasedEngine.java")
                            && !file.toString().endsWith("Test.java"))
                    .forEach(originals::add);
        }
        var adapted = new ArrayList<Path>();
        for (var original : originals) {
            var source = Files.readString(original);
            for (var adaptation : ADAPTATIONS) {
                source = source.replace(adaptation.getKey(), adaptation.getValue());
            }
            adapted.add(Files.writeString(folder.resolve(original.getFileName()), source));
        }
        return adapted;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            if (name.startsWith(STREAM)) {
                var loaded = findLoadedClass(name);
                return loaded == null ? findClass(name) : loaded;
            }
            return super.loadClass(name, resolve);
        }
    }

    @Override
    public @Nullable URL getResource(String name) {
        var own = findResource(name); // operators are copied from their class files
        return own == null ? super.getResource(name) : own;
    }
}
