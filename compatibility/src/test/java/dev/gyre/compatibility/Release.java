package dev.gyre.compatibility;

import dev.gyre.testsupport.Effort;
import dev.gyre.testsupport.ReleaseBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A release, which is a sample of stored data with a file that names its commit. When a test first asks for its jars,
 * they are compiled from the repository's history, with the current third-party libraries, into {@code
 * target/baselines}.
 */
record Release(Sample sample, String commit) {
    static final String COMMIT = "commit";

    /** The stored format of release 0.3.0. */
    static final int FORMAT_OF_0_3 = 17;

    /** The stored format of release 0.4.0, which is the last one whose internal API is part of the promise. */
    static final int FORMAT_OF_0_4 = 18;

    /** Returns all releases, oldest first. */
    static List<Release> all() {
        return Sample.with(COMMIT).stream().map(Release::of).toList();
    }

    static Release last() {
        return all().getLast();
    }

    /** Returns the release that wrote a stored format. */
    static Release withFormat(int format) {
        return since(format).getFirst();
    }

    /** Returns the release that wrote a stored format and all later ones, oldest first. */
    static List<Release> since(int format) {
        return all().stream()
                .filter(release -> release.sample().format() >= format)
                .toList();
    }

    /** Returns 0.3.0 and all later releases, oldest first. */
    static List<Release> recent() {
        return since(FORMAT_OF_0_3);
    }

    /** Returns the {@link #recent} releases in the release check, and otherwise only the last. It is for tests that take minutes. */
    static List<Release> recentOrLast() {
        return Effort.isFull() ? recent() : List.of(last());
    }

    /** Returns all releases but the last, oldest first. */
    static List<Release> earlier() {
        var all = all();
        return all.subList(0, all.size() - 1);
    }

    /** Returns the releases before the last that have {@code Replica} and its clients, oldest first. */
    static List<Release> earlierWithReplicas() {
        return earlier().stream()
                .filter(release -> release.sample().has(StoredReplicas.ARCHIVE))
                .toList();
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
        return new ReleaseBuilder(commit).file(path);
    }

    /** Returns the jar of each artifact that this release had. */
    Map<Artifact, Path> jars() throws IOException, InterruptedException {
        var lib = new ReleaseBuilder(commit).cached("lib", this::build);
        var jars = new EnumMap<Artifact, Path>(Artifact.class);
        for (var artifact : Artifact.values()) {
            jars.put(artifact, lib.resolve(artifact + ".jar"));
        }
        jars.values().removeIf(jar -> !Files.exists(jar));
        return jars;
    }

    /** Compiles all artifacts in one run of javac, divides the classes among jars, and returns the jars' folder. */
    private Path build(Path work) throws IOException, InterruptedException {
        var builder = new ReleaseBuilder(commit);
        builder.extract("*/src/main/*", work);
        var sources = new EnumMap<Artifact, List<Path>>(Artifact.class);
        for (var artifact : Artifact.values()) {
            var java = work.resolve(artifact.module()).resolve("src/main/java");
            if (Files.exists(java)) {
                sources.put(artifact, ReleaseBuilder.sourcesIn(java));
            }
        }
        var libraries = ClassPath.join(ClassPath.withLibraries(List.of()));
        var classes =
                builder.compile(sources.values().stream().flatMap(List::stream).toList(), libraries, work);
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

    @Override
    public String toString() {
        return "release " + commit.substring(0, 8);
    }
}
