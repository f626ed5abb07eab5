package dev.gyre.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.testsupport.Needs;
import dev.gyre.testsupport.Program;
import dev.gyre.testsupport.ReleaseBuilder;
import dev.gyre.testsupport.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the tests of a release's templates and examples, compiled against that release, on the current libraries. They
 * notice changes of behaviour, which {@link ApiTest} cannot see.
 */
@Slow
@Timeout(900)
@Needs(Program.GIT)
class ReleasedProgramsTest {
    private static final List<String> SOURCES = List.of(
            "examples/src/main/java",
            "examples/src/test/java",
            "maelstrom-bin/src/test/java/dev/gyre/templates",
            "test-support/src/main/java");

    /** The files that the tests read. With these, they take the folder for the release's checkout. */
    private static final List<String> FILES = List.of("pom.xml", "examples", "maelstrom-bin", "test-support", "docs");

    @ParameterizedTest
    @MethodSource("dev.gyre.compatibility.Release#recentOrLast")
    void testsOfTheTemplatesAndExamplesPass(Release release, @TempDir Path folder) throws Exception {
        var builder = new ReleaseBuilder(release.commit());
        var released = libraries(release.jars());
        var checkout = builder.cached("programs", work -> build(builder, released, work));
        var classPath = new ArrayList<>(List.of(
                checkout.resolve("classes"),
                checkout.resolve("examples/src/test/resources"),
                checkout.resolve("examples/src/main/resources")));
        classPath.addAll(ClassPath.withLibraries(libraries(Artifact.allCurrent())));
        classPath.removeIf(jar -> jar.toString().contains("jackson-dataformat-yaml")); // breaks a test's module path
        classPath.add(ClassPath.locationOf(ReleasedTests.class));
        var report = folder.resolve("report");

        var process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-ea",
                        "-Xmx1g",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseParallelGC",
                        "-XX:+EnableDynamicAgentLoading",
                        "-cp",
                        ClassPath.join(classPath),
                        ReleasedTests.class.getName(),
                        checkout.resolve("classes").toString(),
                        report.toString())
                .directory(checkout.resolve("examples").toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
        try {
            int exitCode = process.waitFor();
            var result = Files.readString(Files.exists(report) ? report : folder.resolve("log"));
            assertThat(exitCode).as("the tests of %s:%n%s", release, result).isZero();
            System.out.println(release + result);
        } finally {
            process.destroyForcibly();
        }
    }

    private static Path build(ReleaseBuilder builder, List<Path> libraries, Path work)
            throws IOException, InterruptedException {
        var checkout = Files.createDirectory(work.resolve("checkout"));
        for (var path : FILES) {
            builder.extract(path, checkout);
        }
        var sources = new ArrayList<Path>();
        for (var path : SOURCES) {
            sources.addAll(ReleaseBuilder.sourcesIn(checkout.resolve(path)));
        }
        builder.compile(sources, ClassPath.join(ClassPath.withLibraries(libraries)), checkout);
        return checkout;
    }

    /** Returns the jars that an application depends on. The examples are the application here. */
    private static List<Path> libraries(Map<Artifact, Path> jars) {
        return jars.entrySet().stream()
                .filter(jar -> jar.getKey() != Artifact.EXAMPLES)
                .map(Map.Entry::getValue)
                .toList();
    }
}
