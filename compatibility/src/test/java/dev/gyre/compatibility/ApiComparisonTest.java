package dev.gyre.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.testsupport.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the comparison behind {@link ApiTest} tells breaking changes from compatible ones. */
@Slow
class ApiComparisonTest {
    private static final String RELEASED = """
            package sample;
            public class Api {
                public static class Marked { public void run() {} }
                public static class Reduced { public void run() {} }
                public record Point(int x) {}
                public enum Color { RED }
                public interface Listener {}
            }
            """;

    private static final String CHANGED = """
            package sample;
            public class Api {
                @java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy.RUNTIME)
                public @interface Internal {}
                @Internal @Deprecated public static class Marked { @Deprecated public void run() {} public void stop() {} }
                @Internal @Deprecated public static class Reduced {}
                public record Point(int x, int y) { public Point(int x) { this(x, 0); } }
                public enum Color { RED, GREEN }
                public interface Listener { void onEvent(); }
            }
            """;

    private static Path jar(String source, Path folder) throws Exception {
        var file = Files.writeString(Files.createDirectory(folder).resolve("Api.java"), source);
        var classes = Files.createDirectory(folder.resolve("classes"));
        var compiler = ToolProvider.getSystemJavaCompiler();
        assertThat(compiler.run(null, null, null, "-cp", classes.toString(), "-d", classes.toString(), file.toString()))
                .isZero();
        return Archive.packJar(classes, folder.resolve("api.jar"));
    }

    @Test
    void annotationsNeitherBreakATypeNorEndItsProtection(@TempDir Path folder) throws Exception {
        var changes = ApiComparison.compare(
                List.of(jar(RELEASED, folder.resolve("old"))), List.of(jar(CHANGED, folder.resolve("new"))));

        assertThat(changes)
                .containsExactlyInAnyOrderEntriesOf(Map.of(
                        "sample.Api", List.of(),
                        "sample.Api$Marked", List.of(),
                        "sample.Api$Reduced", List.of("METHOD_REMOVED: sample.Api$Reduced.run()"),
                        "sample.Api$Point", List.of("PARTS_CHANGED: sample.Api$Point has [int x, int y], not [int x]"),
                        "sample.Api$Color", List.of("PARTS_CHANGED: sample.Api$Color has [RED, GREEN], not [RED]"),
                        "sample.Api$Listener", List.of("METHOD_ADDED_TO_INTERFACE: sample.Api$Listener.onEvent()")));
    }
}
