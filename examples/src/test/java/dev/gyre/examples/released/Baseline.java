package dev.gyre.examples.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A release, compiled from its commit in this repository. Each module is compiled when a test first asks for it, with
 * today's third-party libraries, and is kept in {@code target/baselines} of the project for all modules' tests.
 *
 * @param folder the release's stored data, with a file that names its commit
 */
public record Baseline(Path folder) {
    private static final String COMMIT = "commit";
    private static final Path PROJECT = project();

    /** A module of the project. */
    public enum Artifact {
        CORE("core", "dev.gyre.core.Service"),
        RAFT("raft", "dev.gyre.raft.RaftService", "core"),
        STREAM("stream", "dev.gyre.stream.Job", "core", "raft"),
        NET("net", "dev.gyre.net.NetNode", "core"),
        JUNIT("junit", "dev.gyre.junit.SimulationTest", "core"),
        ADMIN("admin", "dev.gyre.admin.AdminCli", "core", "raft", "net"),
        EXAMPLES("examples", "dev.gyre.examples.echo.EchoNode", "core", "raft", "stream", "net", "admin"),
        KAFKA("connectors/kafka", "dev.gyre.kafka.KafkaSink", "core", "raft", "stream"),
        JDBC("connectors/jdbc", "dev.gyre.jdbc.JdbcSink", "core", "raft", "stream"),
        FLINK("connectors/flink", "dev.gyre.flink.FlinkJobs", "core", "raft", "stream");

        private final String path;
        private final String member;
        private final String dependencies;

        Artifact(String path, String member, String... dependencies) {
            this.path = path;
            this.member = member;
            this.dependencies = String.join(" ", dependencies);
        }

        /** Returns the modules that this one is compiled against, and itself last. */
        List<Artifact> withDependencies() {
            return Arrays.stream(values())
                    .filter(other -> other == this || dependencies.contains(other.path))
                    .toList();
        }

        /** Returns today's jar or folder of classes, if the running test has this module on its class path. */
        Optional<Path> current() {
            try {
                var type = Class.forName(member, false, Baseline.class.getClassLoader());
                return Optional.of(Path.of(
                        type.getProtectionDomain().getCodeSource().getLocation().toURI()));
            } catch (ClassNotFoundException absent) {
                return Optional.empty();
            } catch (URISyntaxException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private static Path project() {
        var folder = Path.of("").toAbsolutePath();
        while (!Files.exists(folder.resolve("maelstrom-bin"))) {
            folder = Optional.ofNullable(folder.getParent()).orElseThrow();
        }
        return folder;
    }

    /** Returns the releases. A folder of stored data without a commit has a format that is not released yet. */
    public static List<Baseline> releases() throws IOException {
        try (var folders = Files.list(PROJECT.resolve("examples/src/test/resources/released"))) {
            return folders.filter(folder -> Files.exists(folder.resolve(COMMIT)))
                    .sorted()
                    .map(Baseline::new)
                    .toList();
        }
    }

    /** Returns the class path of the running test without the project's own classes. */
    static List<Path> libraries() {
        var own = Arrays.stream(Artifact.values())
                .flatMap(artifact -> artifact.current().stream())
                .toList();
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(entry -> Path.of(entry).toAbsolutePath())
                .filter(entry -> !own.contains(entry) && !entry.endsWith("test-classes"))
                .toList();
    }

    /** Returns today's jars, or folders of classes, of a module and its dependencies. */
    static List<Path> current(Artifact artifact) {
        return artifact.withDependencies().stream()
                .map(each -> each.current().orElseThrow())
                .distinct()
                .toList();
    }

    /** Returns a class path of {@code own} and the third-party libraries. */
    static String classPath(List<Path> own) {
        return String.join(
                File.pathSeparator,
                Stream.concat(own.stream(), libraries().stream())
                        .map(Path::toString)
                        .toList());
    }

    /** Returns the release's jars of a module and its dependencies, leaving out modules that it did not have yet. */
    List<Path> jars(Artifact artifact) throws IOException, InterruptedException {
        var jars = new ArrayList<Path>();
        for (var each : artifact.withDependencies()) {
            if (has(each)) {
                var jar = jar(each);
                if (!Files.exists(jar)) {
                    make(each, jars, jar);
                }
                jars.add(jar);
            }
        }
        return jars;
    }

    /** Returns whether the release has a module. Skips the test in a source archive, which has no history. */
    public boolean has(Artifact artifact) throws IOException, InterruptedException {
        assumeThat(PROJECT.resolve(".git"))
                .as("the history, from which releases are built")
                .exists();
        return !git("ls-tree", commit(), artifact.path + "/src/main").isEmpty();
    }

    /** Returns the text of a module's descriptor, or the empty string if it has none. */
    String descriptor(Artifact artifact) throws IOException, InterruptedException {
        var file = artifact.path + "/src/main/java/module-info.java";
        return git("ls-tree", commit(), file).isEmpty() ? "" : git("show", commit() + ":" + file);
    }

    private String commit() throws IOException {
        return Files.readString(folder.resolve(COMMIT)).strip();
    }

    private Path jar(Artifact artifact) throws IOException {
        return PROJECT.resolve("target/baselines").resolve(commit()).resolve(artifact + ".jar");
    }

    /** Several JVMs may want the jar at once. Each builds its own, and an atomic move publishes it. */
    private void make(Artifact artifact, List<Path> dependencies, Path jar) throws IOException, InterruptedException {
        var work = Files.createTempDirectory(Files.createDirectories(jar.resolveSibling("")), "new-");
        var archive = work.resolve("sources.zip");
        git("archive", "--format=zip", "--output=" + archive, commit() + ":" + artifact.path + "/src/main");
        Archive.unpack(archive, work);
        var classes = Files.createDirectories(work.resolve("resources")); // the resources belong in the jar too
        compile(work.resolve("java"), dependencies, classes);
        Archive.pack(classes, work.resolve("classes.jar"));
        Files.move(work.resolve("classes.jar"), jar, StandardCopyOption.ATOMIC_MOVE);
        try (var files = Files.walk(work)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private String git(String... arguments) throws IOException, InterruptedException {
        var command = Stream.concat(Stream.of("git", "-C", PROJECT.toString()), Stream.of(arguments));
        var git = new ProcessBuilder(command.toList()).redirectErrorStream(true).start();
        var output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(git.waitFor())
                .as(
                        "the release at commit %s is not in this clone: get all of its history with"
                                + " \"git fetch --unshallow\". git: %s",
                        commit(), output)
                .isZero();
        return output;
    }

    /** Runs javac in a JVM without the optimizing compiler, which would cost more here than it saves. */
    private static void compile(Path sources, List<Path> dependencies, Path classes)
            throws IOException, InterruptedException {
        var list = sources.resolveSibling("sources.txt");
        try (var all = Files.walk(sources)) {
            Files.write(
                    list,
                    all.map(file -> sources.relativize(file).toString())
                            .filter(file -> file.endsWith(".java") && !file.endsWith("module-info.java"))
                            .toList());
        }
        var command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "javac").toString()));
        command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", "-J-Xms256m"));
        command.addAll(List.of("--release", "21", "-encoding", "UTF-8", "-proc:none", "-parameters", "-nowarn"));
        command.addAll(List.of("-d", classes.toString(), "-cp", classPath(dependencies), "@" + list));
        var javac = new ProcessBuilder(command)
                .directory(sources.toFile())
                .redirectErrorStream(true)
                .start();
        var messages = new String(javac.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(javac.waitFor()).as("the release compiles: %s", messages).isZero();
    }

    @Override
    public String toString() {
        return "release of format " + folder.getFileName();
    }
}
