package dev.gyre.stream.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests single steps of rotations, and the cases that {@link LogrotateTest} meets only by chance or not at all. */
class RotationTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    @TempDir
    private Path home;

    private Path log;
    private PartitionRun run;

    @BeforeEach
    void readFirstLine() throws IOException {
        log = Files.createDirectory(home.resolve("logs")).resolve("app.log");
        append(log, "one\n");
        run = new PartitionRun(TextFiles.file(log).following(SECOND), "app.log");
        assertThat(run.read()).containsExactly("one");
    }

    @AfterEach
    void close() {
        run.close();
    }

    static void append(Path file, String text) throws IOException {
        Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Writes a compressed copy beside a file. */
    static void gzip(Path file) throws IOException {
        var packed = Path.of(file + ".gz");
        try (var out = new GZIPOutputStream(Files.newOutputStream(packed))) {
            Files.copy(file, out);
        }
        Files.setLastModifiedTime(packed, Files.getLastModifiedTime(file));
    }

    private Path rotate(String name, String newText) throws IOException {
        var rotated = Files.move(log, log.resolveSibling(name.replace(".gz", "")));
        append(log, newText);
        if (name.endsWith(".gz")) {
            gzip(rotated);
            Files.delete(rotated);
        }
        return rotated;
    }

    @ParameterizedTest
    @CsvSource({
        "app.log.10.gz, app.log.9.gz, app.log.8",
        "app.2026-02-28.log, app.2026-03-01.log.gz, app.2026-03-02.log",
        "app-2026-03-01.9.log.gz, app-2026-03-01.10.log.gz, app-2026-03-02.0.log.gz"
    })
    void allFilesRotatedBetweenTwoRunsAreReadInOrder(String first, String second, String third) throws IOException {
        run.close();
        append(log, "two\n");
        rotate(first, "three\n");
        rotate(second, "four");
        rotate(third, "five\n");
        append(log.resolveSibling("app-1.log"), "of another process\n");
        assertThat(run.read()).containsExactly("two", "three", "four", "five");
        assertThat(run.warnings).isEmpty();
    }

    @Test
    void rotatedFileIsReadUntilTheWriterTurnsToTheNewOne() throws IOException {
        var rotated = rotate("app.log.1", "");
        assertThat(run.read()).isEmpty();
        append(rotated, "two\nthr");
        assertThat(run.read()).containsExactly("two");
        append(rotated, "ee\n");
        append(log, "four\n");
        assertThat(run.read()).containsExactly("three", "four");
    }

    @Test
    void newFileWithTheSameHeaderIsNotTakenForTheOldOne() throws IOException {
        run.close();
        append(log, "two\n");
        rotate("app.log.1.gz", "one\nthree\n");
        assertThat(run.read()).containsExactly("two", "one", "three");
    }

    @Test
    void linesWrittenAfterCompressionAreReadOnce() throws IOException {
        append(log, "two\n");
        var rotated = rotate("app.log.1", "four\n");
        gzip(rotated);
        append(rotated, "three\n");
        Files.delete(rotated);
        assertThat(run.read()).containsExactly("two", "three", "four");
        assertThat(run.warnings).isEmpty();
    }

    @Test
    void openFileThatIsMovedElsewhereIsFinishedWithAWarning() throws IOException {
        append(log, "two\n");
        rotate("../gone", "three\n");
        assertThat(run.read()).containsExactly("two", "three");
        assertThat(run.warnings).singleElement().asString().contains("rotatedTo");
    }

    @Test
    void lostFileIsRefusedUnlessLostLinesMayBeSkipped() throws IOException {
        run.close();
        rotate("../gone", "two\n");
        assertThatThrownBy(run::read).hasMessageContainingAll("rotatedTo", "skippingLostLines");
        run.close();
        run.source = TextFiles.file(log).following(SECOND).skippingLostLines();
        assertThat(run.read()).containsExactly("two");
        assertThat(run.warnings).singleElement().asString().contains("lost");
    }

    @Test
    void truncatedLogThatHasOutgrownThePositionIsReadFromItsBeginning() throws IOException {
        Files.writeString(log, "\0".repeat(5_000) + "after a hole\n");
        assertThat(run.read()).containsExactly("after a hole");
        assertThat(run.warnings).singleElement().asString().contains("truncated");
    }

    @Test
    void linkThatIsPointedAtNewFilesIsFollowedThroughThemAll() throws IOException {
        var link = Files.createSymbolicLink(log.resolveSibling("current"), Path.of("web1-2026-03-01.log"));
        append(link, "day 1\n");
        try (var linked = new PartitionRun(TextFiles.file(link).following(SECOND), "current")) {
            assertThat(linked.read()).containsExactly("day 1");
            append(log.resolveSibling("web1-2026-03-02.log"), "day 2\n");
            append(log.resolveSibling("web2-2026-03-02.log"), "of another host\n");
            Files.delete(link);
            append(Files.createSymbolicLink(link, Path.of("web1-2026-03-03.log")), "day 3\n");
            assertThat(linked.read()).containsExactly("day 2", "day 3");
        }
    }

    @Test
    void logsOfAFolderAreFollowedIfRotatedNamesAreNotSelected() throws IOException {
        run.close();
        run.source = TextFiles.in(home.resolve("logs")).matching("*.log").following(SECOND);
        append(log, "two\n");
        rotate("app.log.2.gz", "three\n");
        rotate("app.log.1", "four\n");
        assertThat(run.read()).containsExactly("two", "three", "four");
    }

    @Test
    void positionWithoutTimesIsFoundInACompressedFile() throws IOException {
        run.close();
        var checksum = new CRC32();
        checksum.update(Files.readAllBytes(log));
        run.position = Optional.of(List.of(4L, 4L, checksum.getValue() << 32 | checksum.getValue(), 17L, 1L, 0L));
        append(log, "two\n");
        rotate("app.log.1.gz", "three\n");
        assertThat(run.read()).containsExactly("two", "three");
    }
}
