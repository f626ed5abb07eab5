package dev.gyre.net.training;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.gyre.core.NodeProblem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AotCacheTest {
    @TempDir
    Path folder = Path.of("");

    private Path file(String name, String content, long seconds) throws IOException {
        return Files.setLastModifiedTime(
                Files.writeString(folder.resolve(name), content), FileTime.from(seconds, TimeUnit.SECONDS));
    }

    @Test
    void theContentOfAJarDecidesAndNotItsTimeOrSize() throws IOException {
        var cache = new AotCache(folder.resolve("app.aot"), List.of(file("app.jar", "one", 1)));
        cache.recordJars();
        file("app.aot", "classes", 2);

        file("app.jar", "one", 3);
        cache.check();

        file("app.jar", "two", 1);
        assertThatIllegalStateException()
                .isThrownBy(cache::check)
                .withMessageContainingAll("app.jar", NodeProblem.AOT_CACHE_STALE.id());
    }

    @Test
    void cacheWithoutAListIsRefused() throws IOException {
        var cache = new AotCache(folder.resolve("app.aot"), List.of(file("app.jar", "one", 1)));
        cache.check();

        file("app.aot", "classes", 2);
        assertThatIllegalStateException()
                .isThrownBy(cache::check)
                .withMessageContainingAll("app.aot.jars", NodeProblem.AOT_CACHE_STALE.id());

        file("app.aot.jars", "", 2);
        cache.check();
    }

    @Test
    void aTrainingRunThatIsKilledLeavesNoOldCacheBesideItsList() throws IOException {
        var old = file("app.aot", "classes", 1);

        new AotCache(old, List.of(file("app.jar", "two", 2))).recordJars();

        assertThat(old).doesNotExist();
    }
}
