package dev.gyre.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.compatibility.ApiComparison.Scope;
import dev.gyre.core.Internal;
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
            import dev.gyre.core.Internal;
            public class Api {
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
        var core = ClassPath.locationOf(Internal.class).toString();
        assertThat(compiler.run(null, null, null, "-cp", core, "-d", classes.toString(), file.toString()))
                .isZero();
        return Archive.packJar(classes, folder.resolve("api.jar"));
    }

    @Test
    void internalApiOfAReleaseIsProtectedOnlyIfAllExportsAre(@TempDir Path folder) throws Exception {
        var released = List.of(jar("""
                package sample;
                import dev.gyre.core.Internal;
                public class Api {
                    @Internal public int field;
                    public Api() {}
                    @Internal public Api(int size) {}
                    @Internal public void hidden() {}
                    public void supported() {}
                    @Internal public static class Hidden {}
                }
                """, folder.resolve("old")));
        var current = List.of(jar("package sample; public class Api {}", folder.resolve("new")));

        assertThat(ApiComparison.compare(released, current, Scope.SUPPORTED))
                .isEqualTo(Map.of("sample.Api", List.of("METHOD_REMOVED: sample.Api.supported()")));
        assertThat(ApiComparison.compare(released, current, Scope.EXPORTED))
                .containsKey("sample.Api$Hidden")
                .hasEntrySatisfying("sample.Api", breaks -> assertThat(breaks).hasSize(4));
    }

    @Test
    void annotationsNeitherBreakATypeNorEndItsProtection(@TempDir Path folder) throws Exception {
        var changes = ApiComparison.compare(
                List.of(jar(RELEASED, folder.resolve("old"))),
                List.of(jar(CHANGED, folder.resolve("new"))),
                Scope.SUPPORTED);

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
