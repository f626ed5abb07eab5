package dev.gyre.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.gyre.testsupport.Checkout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A release, which is a sample of stored data with a file that names its commit. When a test first asks for its jars,
 * they are compiled from the repository's history, with the current third-party libraries, into {@code
 * target/baselines}.
 */
record Release(Sample sample, String commit) {
    private static final String COMMIT = "commit";
    private static final String DESCRIPTOR = "module-info.java";
    private static final Path ROOT = Checkout.root();

    /** Returns all releases, oldest first. */
    static List<Release> all() {
        return Sample.with(COMMIT).stream().map(Release::of).toList();
    }

    static Release last() {
        return all().getLast();
    }

    /** Returns all releases but the last, oldest first. */
    static List<Release> earlier() {
        var all = all();
        return all.subList(0, all.size() - 1);
    }

    private static Release of(Sample sample) {
        try {
            return new Release(
                    sample, Files.readString(sample.folder().resolve(COMMIT)).strip());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the text of a file, or empty if this release did not have it. */
    Optional<String> file(String path) throws IOException, InterruptedException {
        return git("ls-tree", commit, path).isEmpty()
                ? Optional.empty()
                : Optional.of(git("show", commit + ":" + path));
    }

    /** Returns the jar of each artifact that this release had. */
    Map<Artifact, Path> jars() throws IOException, InterruptedException {
        var cache = Files.createDirectories(ROOT.resolve("target/baselines").resolve(commit));
        var lib = cache.resolve("lib");
        // The monitor excludes other threads, and the file lock excludes other JVMs.
        synchronized (Release.class) {
            try (var lock =
                    FileChannel.open(cache.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                lock.lock();
                if (!Files.exists(lib)) {
                    var work = Files.createTempDirectory(cache, "build-");
                    try {
                        Files.move(build(work), lib, StandardCopyOption.ATOMIC_MOVE);
                    } finally {
                        Archive.deleteFolder(work);
                    }
                }
            }
        }
        var jars = new EnumMap<Artifact, Path>(Artifact.class);
        for (var artifact : Artifact.values()) {
            jars.put(artifact, lib.resolve(artifact + ".jar"));
        }
        jars.values().removeIf(jar -> !Files.exists(jar));
        return jars;
    }

    /** Compiles all artifacts in one run of javac, divides the classes among jars, and returns the jars' folder. */
    private Path build(Path work) throws IOException, InterruptedException {
        var archive = work.resolve("sources.zip");
        git("archive", "--format=zip", "-0", "--output=" + archive, commit, "*/src/main/*");
        Archive.unpack(archive, work);
        var sources = new EnumMap<Artifact, List<Path>>(Artifact.class);
        for (var artifact : Artifact.values()) {
            var java = work.resolve(artifact.module()).resolve("src/main/java");
            if (Files.exists(java)) {
                try (var files = Files.walk(java)) {
                    sources.put(
                            artifact,
                            files.filter(file -> file.toString().endsWith(".java") && !file.endsWith(DESCRIPTOR))
                                    .toList());
                }
            }
        }
        var classes = compile(sources.values().stream().flatMap(List::stream).toList(), work);
        var lib = Files.createDirectory(work.resolve("lib"));
        for (var artifact : sources.entrySet()) {
            var main = work.resolve(artifact.getKey().module()).resolve("src/main");
            var content = main.resolve("resources");
            var packages = artifact.getValue().stream()
                    .map(source -> main.resolve("java").relativize(source.getParent()))
                    .distinct();
            for (var folder : packages.toList()) {
                moveClasses(classes.resolve(folder), content.resolve(folder));
            }
            Archive.packJar(content, lib.resolve(artifact.getKey() + ".jar"));
        }
        return lib;
    }

    private static void moveClasses(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        // The folder is missing if the package has only a package-info.java.
        try (var classes = Files.newDirectoryStream(Files.createDirectories(from), "*.class")) {
            for (var file : classes) {
                Files.move(file, to.resolve(file.getFileName()));
            }
        }
    }

    /** Runs javac in a JVM without the optimizing compiler, which would cost more here than it saves. */
    private Path compile(List<Path> sources, Path work) throws IOException, InterruptedException {
        Files.write(
                work.resolve("sources.txt"),
                sources.stream().map(file -> work.relativize(file).toString()).toList());
        var command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "javac").toString()));
        command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", "-J-Xms768m"));
        command.addAll(List.of("--release", "21", "-encoding", "UTF-8", "-proc:none", "-parameters", "-nowarn"));
        command.addAll(List.of("-d", "classes", "-cp", ClassPath.join(ClassPath.withLibraries(List.of()))));
        command.add("@sources.txt");
        run(command, work, this + " does not compile");
        return work.resolve("classes");
    }

    /** Runs git. This skips the test in a source archive, which has no history. */
    private String git(String... arguments) throws IOException, InterruptedException {
        assumeTrue(
                Files.exists(ROOT.resolve(".git")),
                "Releases are built from the history, which a source archive lacks. Run this test in a git clone.");
        return run(
                Stream.concat(Stream.of("git"), Arrays.stream(arguments)).toList(),
                ROOT,
                "git cannot read " + this + ". If this clone is shallow, run \"git fetch --unshallow\"");
    }

    private static String run(List<String> command, Path folder, String failure)
            throws IOException, InterruptedException {
        var process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor())
                .withFailMessage("%s:%n%s", failure, output)
                .isZero();
        return output;
    }

    @Override
    public String toString() {
        return "release " + commit.substring(0, 8);
    }
}
