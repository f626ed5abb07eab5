package dev.gyre.stream.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.gyre.core.Problem;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.files.FileStat;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Slow;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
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
import org.junit.jupiter.params.provider.ValueSource;

/** Tests single steps of rotations, and the cases that {@link LogrotateTest} meets only by chance or not at all. */
class RotationTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration DAY = Duration.ofDays(1);

    @TempDir
    private Path home;

    private Path log;
    private PartitionRun run;

    @BeforeEach
    void readFirstLine() throws IOException {
        log = Files.createDirectory(home.resolve("logs")).resolve("app.log");
        append(log, "one\n");
        run = new PartitionRun(TextFiles.file(log).following(SECOND).rotationWait(DAY), "app.log");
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

    /** Makes a file look as if it was written some minutes from now. */
    private void touch(Path file, int minutes) throws IOException {
        Files.setLastModifiedTime(file, FileTime.from(Instant.now().plus(Duration.ofMinutes(minutes))));
    }

    /** Gives the next file a later creation time than {@code file}. The clock of a file system is coarse. */
    private void awaitLaterCreationTimes(Path file) throws IOException {
        var probe = home.resolve("probe");
        var created = Files.readAttributes(file, BasicFileAttributes.class).creationTime();
        do {
            append(probe, ".");
        } while (Files.getLastModifiedTime(probe).compareTo(created) <= 0);
        assumeTrue(hasCreationTimes(home), "creation times are not reported");
    }

    static boolean hasCreationTimes(Path folder) throws IOException {
        var probe = Files.createTempFile(folder, "probe", "");
        Files.setLastModifiedTime(probe, FileTime.from(Instant.now().plusSeconds(60)));
        return FileStat.at(probe).orElseThrow().created() != 0;
    }

    private Path rotate(String name, String newText) throws IOException {
        Files.createDirectories(log.resolveSibling(name).getParent());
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
        "app-1.log.gz, app-2.log.gz, app-3.log",
        "app.2026-02-28.log, app.2026-03-01.log.gz, app.2026-03-02.log",
        "app-2026-03-01.9.log.gz, app-2026-03-01.10.log.gz, app-2026-03-02.0.log.gz",
        "2026-01/app-01-31-2026-1.log, 2026-02/app-02-01-2026-1.log, 2026-02/app-02-01-2026-2.log"
    })
    @Slow
    void allFilesRotatedBetweenTwoRunsAreReadInOrder(String first, String second, String third) throws IOException {
        run.close();
        append(log, "two\n");
        rotate(first, "three\n");
        touch(log, 1);
        rotate(second, "four");
        touch(log, 2);
        rotate(third, "five\n");
        append(log.resolveSibling("app_1.log"), "of another process\n");
        await().until(run::poll);
        assertThat(run.lines).containsExactly("one", "two", "three", "four", "five");
        assertThat(run.warnings).hasSize(third.equals("app.log.8") ? 1 : 0); // the files 7 to 1 are missing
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
    void waitForOtherWritersStartsWhenTheNewFileHasContentAndAgainWithEachWrite() throws IOException {
        var rotated = rotate("app.log.1", "");
        assertThat(run.read()).isEmpty();
        append(log, "four\n");
        assertThat(run.readUntilPause()).isGreaterThan(DAY.dividedBy(2));
        append(rotated, "two\n");
        assertThat(run.readUntilPause()).isGreaterThan(DAY.dividedBy(2));
        assertThat(run.warnings).singleElement().returns(OperatorProblem.ROTATED_FILE_GROWING.id(), Problem::code);
        append(rotated, "three\n");
        assertThat(run.read()).containsExactly("three", "four");
        assertThat(run.lines).containsExactly("one", "two", "three", "four");
    }

    @Test
    void rotationThatIsLongPastIsNotWaitedFor() throws IOException {
        touch(rotate("app.log.1", "two\n"), -3_000);
        touch(log, -2_000);
        assertThat(run.readUntilPause()).isEqualTo(SECOND);
        assertThat(run.lines).containsExactly("one", "two");
    }

    @Test
    void writerThatReopensOnlyAfterTheCompressionLosesNothing() throws IOException {
        try (var writer = Files.newOutputStream(log, StandardOpenOption.APPEND)) {
            var rotated = rotate("app.log.1", "");
            assertThat(run.read()).isEmpty();
            gzip(rotated);
            Files.delete(rotated);
            writer.write("tw".getBytes(StandardCharsets.UTF_8));
            assertThat(run.read()).isEmpty();
            writer.write("o\n".getBytes(StandardCharsets.UTF_8));
            assertThat(run.read()).containsExactly("two");
        }
        append(log, "three\n");
        assertThat(run.readRestarting()).containsExactly("three");
        assertThat(run.warnings).isEmpty();
    }

    @Test
    void linesAddedToAFileThatHasBeenLeftAreReadAlsoAfterARestart() throws IOException {
        var rotated = rotate("app.log.1", "two\n");
        assertThat(run.read()).containsExactly("two");
        append(rotated, "late\nla");
        assertThat(run.read()).containsExactly("late");

        run.close();
        append(rotated, "ter\nlast");
        gzip(Files.move(rotated, log.resolveSibling("app.log.2")));
        Files.delete(log.resolveSibling("app.log.2"));
        rotate("app.log.1", "three\n");

        assertThat(run.readRestarting()).containsExactly("later", "last", "three");
        assertThat(run.warnings).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletionOfAFileThatWasReadIsReportedOnlyIfItsSuccessorIsGoneToo(boolean losesSuccessor) throws IOException {
        var rotated = rotate("app.log.1", "");
        assertThat(run.read()).isEmpty();
        run.close();
        append(log, "two\n");
        awaitLaterCreationTimes(log);
        Files.delete(rotated);
        rotate("app.log.1", "three\n");
        touch(rotated, 1);
        if (losesSuccessor) {
            Files.delete(rotated);
        }

        assertThat(run.read()).isEqualTo(losesSuccessor ? List.of("three") : List.of("two", "three"));
        assertThat(run.warnings)
                .extracting(Problem::code)
                .isEqualTo(losesSuccessor ? List.of(OperatorProblem.ROTATED_FILE_LOST.id()) : List.of());
    }

    @Test
    void backupOfTheLogIsNoStrayFile() throws IOException {
        var rotated = rotate("app.log.1", "two\n");
        touch(Files.copy(rotated, log.resolveSibling("app.log.20260301.bak")), 60);

        assertThat(run.read()).containsExactly("two");
        assertThat(run.warnings).isEmpty();
    }

    @Test
    void logThatIsRotatedBetweenItsListingAndItsOpeningIsReadWhole() throws IOException {
        var files = TextFiles.in(home.resolve("logs")).matching("*.log").following(SECOND);
        assertThat(files.partitions()).containsExactly("app.log");
        rotate("app.log.1.gz", "two\n");

        try (var listed = new PartitionRun(files, "app.log")) {
            assertThat(listed.read()).containsExactly("one", "two");
        }
    }

    @Test
    void rotatedLogOfAFolderIsFinishedAlthoughNoNewOneIsCreated() throws IOException {
        run.close();
        run.source = TextFiles.in(home.resolve("logs")).matching("*.log").following(SECOND);
        append(log, "two\n");
        Files.move(log, log.resolveSibling("app.log.1"));

        assertThat(run.read()).containsExactly("two");
    }

    @Test
    void lateWriteDoesNotMakeAnOldFileLookLikeTheNextOne() throws IOException {
        awaitLaterCreationTimes(log);
        touch(rotate("app.log.1", "two\n"), 1);
        assertThat(run.read()).containsExactly("two");
        Files.move(log.resolveSibling("app.log.1"), log.resolveSibling("app.log.2"));
        rotate("app.log.1", "three\n");
        assertThat(run.read()).containsExactly("three");
    }

    @ParameterizedTest
    @ValueSource(ints = {-20, 0, 20})
    void logThatHasBeenCopiedButNotYetTruncatedIsReadOnce(int millisAfterCopy) throws IOException {
        awaitLaterCreationTimes(log);
        Files.copy(log, log.resolveSibling("app.log.2"));
        Files.writeString(log, "two\nthree\n");
        var copy = Files.copy(log, log.resolveSibling("app.log.1"));
        var lines = millisAfterCopy > 0 ? List.of("two", "three", "more") : List.of("two", "three");
        Files.write(log, lines);
        Files.setLastModifiedTime(
                log, FileTime.from(Files.getLastModifiedTime(copy).toInstant().plusMillis(millisAfterCopy)));
        assertThat(run.read()).isEqualTo(lines);
        Files.writeString(log, "four\n");
        assertThat(run.read()).containsExactly("four");
    }

    @Test
    void laterFileOfAnotherSeriesIsReported() throws IOException {
        rotate("app.log.1", "two\n");
        var stray = Files.writeString(log.resolveSibling("app.log-20260301"), "between\n");
        touch(stray, 60);
        assertThat(run.read()).containsExactly("two");
        assertThat(run.warnings)
                .singleElement()
                .returns(OperatorProblem.ROTATED_FILE_SKIPPED.id(), Problem::code)
                .asString()
                .contains(stray.toString());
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
        assertThat(run.warnings).singleElement().returns(OperatorProblem.ROTATED_FILE_LOST.id(), Problem::code);
    }

    @Test
    void lostFileIsRefusedUnlessLostLinesMayBeSkipped() throws IOException {
        run.close();
        rotate("../gone", "two\n");
        assertThatThrownBy(run::read).hasMessageContainingAll("rotatedTo", "skippingLostLines");
        run.close();
        run.source = TextFiles.file(log).following(SECOND).skippingLostLines();
        assertThat(run.read()).containsExactly("two");
        assertThat(run.warnings).singleElement().returns(OperatorProblem.LOST_LINES_SKIPPED.id(), Problem::code);
    }

    @Test
    void truncatedLogThatHasOutgrownThePositionIsReadFromItsBeginning() throws IOException {
        Files.writeString(log, "\0".repeat(5_000) + "after a hole\n");
        assertThat(run.read()).containsExactly("after a hole");
        assertThat(run.warnings).singleElement().returns(OperatorProblem.INPUT_FILE_TRUNCATED.id(), Problem::code);
    }

    /** Appends numbered lines that are several times as long as a fingerprint, and reads them. */
    private void readManyLines() throws IOException {
        for (int i = 0; i < 500; i++) {
            append(log, "line " + i + "\n");
        }
        assertThat(run.read()).hasSize(500);
    }

    /** Replaces the line {@code old} and appends another, in the log itself or in a new file that is renamed over it. */
    private void edit(String old, String replacement, boolean isRenamed) throws IOException {
        var text = Files.readString(log).replace(old + "\n", replacement.isEmpty() ? "" : replacement + "\n");
        var saved = Files.writeString(isRenamed ? log.resolveSibling(".saved") : log, text + "new\n");
        touch(saved, 1);
        Files.move(saved, log, StandardCopyOption.REPLACE_EXISTING);
    }

    @ParameterizedTest
    @CsvSource({"one, ONE", "one, a longer line", "one, ''", "line 250, LINE 250", "line 250, ''"})
    void editedLogContinuesAfterTheLastLineThatWasRead(String old, String replacement) throws IOException {
        for (int variant = 0; variant < 8; variant++) {
            boolean isRenamed = (variant & 1) != 0;
            boolean isRestarted = (variant & 2) != 0;
            boolean skips = (variant & 4) != 0;
            run.close();
            Files.writeString(log, "one\n");
            var source = TextFiles.file(log).following(SECOND).rotationWait(Duration.ZERO);
            run = new PartitionRun(skips ? source.skippingLostLines() : source, "app.log");
            run.read();
            readManyLines();

            edit(old, replacement, isRenamed);

            assertThat(isRestarted ? restartAndRead() : run.read())
                    .as("variant %d", variant)
                    .containsExactly("new");
            assertThat(run.warnings)
                    .extracting(Problem::code)
                    .containsExactly(
                            (skips ? OperatorProblem.LOST_LINES_SKIPPED : OperatorProblem.INPUT_FILE_REPLACED).id());
            run.warnings.clear();
            append(log, "later\n");
            assertThat(restartAndRead()).containsExactly("later");
            assertThat(run.warnings).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "app.log.bak, true",
        "app.log.bak, false",
        "app.log~, false",
        "app.log.mine, true",
        "app.log.mine, false"
    })
    void editThatKeepsABackupIsNoRotation(String backup, boolean isRestarted) throws IOException {
        run.close();
        run.source = TextFiles.file(log).following(SECOND).rotationWait(Duration.ZERO);
        readManyLines();
        var original = Files.move(log, log.resolveSibling(backup));
        touch(Files.writeString(log, Files.readString(original).replace("line 3\n", "3\n") + "new\n"), 1);

        assertThat(isRestarted ? restartAndRead() : run.read()).containsExactly("new");
        assertThat(run.warnings).singleElement().returns(OperatorProblem.INPUT_FILE_REPLACED.id(), Problem::code);
    }

    @Test
    void shortLogBesideABackupContinuesOnlyIfItIsUnchanged() throws IOException {
        run.close();
        Files.move(log, log.resolveSibling("app.log~"));
        touch(Files.writeString(log, "one\ntwo\n"), 1);
        assertThat(run.read()).containsExactly("two");
        assertThat(run.warnings).isEmpty();

        run.close();
        Files.move(log, log.resolveSibling("app.log.bak"));
        touch(Files.writeString(log, "ONE\ntwo\n"), 2);
        assertThatThrownBy(run::read).hasMessageContainingAll("app.log.bak", OperatorProblem.INPUT_FILE_REPLACED.id());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void logThatRepeatsItsLinesAfterACopyIsReported(boolean isRestarted) throws IOException {
        if (isRestarted) {
            run.close();
        }
        awaitLaterCreationTimes(log);
        Files.copy(log, log.resolveSibling("app.log.1"));
        touch(Files.writeString(log, "one\ntwo\n"), 5);

        assertThat(run.read()).containsExactly("two");
        assertThat(run.warnings).singleElement().returns(OperatorProblem.INPUT_FILE_TRUNCATED.id(), Problem::code);
    }

    private List<String> restartAndRead() {
        run.close();
        return run.read();
    }

    @Test
    void editedLogThatHasBeenRotatedSinceContinuesAfterTheLastLineThatWasRead() throws IOException {
        readManyLines();
        run.close();
        edit("one", "", false);
        rotate("app.log.1.gz", "next\n");
        run.source = TextFiles.file(log).following(SECOND).rotationWait(Duration.ZERO);

        assertThat(run.read()).containsExactly("new", "next");
        assertThat(run.warnings).singleElement().returns(OperatorProblem.INPUT_FILE_REPLACED.id(), Problem::code);
    }

    @Test
    void editedLogContinuesAfterALineThatWasReadWithoutItsTerminator() throws IOException {
        readManyLines();
        run.close();
        run.source = TextFiles.file(log).following(SECOND).lastLineAfter(Duration.ZERO);
        append(log, "open");
        assertThat(run.read()).containsExactly("open");
        append(log, "\n");
        edit("one", "", false);

        assertThat(run.read()).containsExactly("new");
    }

    @Test
    void logThatMayHaveBeenEditedOrTruncatedIsRefused() throws IOException {
        edit("one", "ONE", false);
        assertThatThrownBy(run::read).hasMessageContainingAll("[input-file-replaced]", "skippingLostLines");
    }

    @Test
    void truncatedLogThatRepeatsItsLinesIsNotTakenForAnEditedOne() throws IOException {
        append(log, "beat\n".repeat(500));
        assertThat(run.read()).hasSize(500);
        Files.writeString(log, "beat\n".repeat(300));

        assertThat(run.read()).hasSize(300);
        assertThat(run.warnings).singleElement().returns(OperatorProblem.INPUT_FILE_TRUNCATED.id(), Problem::code);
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

    @Test
    @Slow
    void missingNewestRotatedFileIsReported() throws IOException {
        run.close();
        rotate("app.log.2", "deleted\n");
        touch(log, 1);
        Files.delete(rotate("app.log.1", "three\n"));

        // For some seconds, this may look like a rotation in progress.
        await().until(run::poll);

        assertThat(run.lines).containsExactly("one", "three");
        assertThat(run.warnings).singleElement().returns(OperatorProblem.ROTATED_FILE_LOST.id(), Problem::code);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @EveryCommit
    void numberThatARotationHasJustVacatedIsNotAGap(int renames) throws IOException {
        run.close();
        rotate("app.log.2", "two\n");
        touch(log, 1);
        rotate("app.log.1", "three\n");
        touch(log, 2);
        for (int number = 2; number >= 1; number--) {
            Files.move(log.resolveSibling("app.log." + number), log.resolveSibling("app.log." + (number + 1)));
            if (number == 3 - renames) {
                run.poll();
                run.poll();
            }
        }
        rotate("app.log.1", "four\n");
        touch(log, 3);

        await().until(run::poll);

        assertThat(run.warnings).isEmpty();
        assertThat(run.lines).containsExactly("one", "two", "three", "four");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Slow
    void gapInTheNumbersOfRotatedFilesIsReported(boolean skipsLostLines) throws IOException {
        run.close();
        if (skipsLostLines) {
            run.source = TextFiles.file(log).following(SECOND).rotationWait(DAY).skippingLostLines();
        }
        rotate("app.log.3", "deleted\n");
        touch(log, 1);
        Files.delete(rotate("app.log.2", "two\n"));
        touch(log, 2);
        rotate("app.log.1", "three\n");

        await().until(run::poll);

        assertThat(run.lines).containsExactly("one", "two", "three");
        assertThat(run.warnings)
                .singleElement()
                .returns(
                        skipsLostLines
                                ? OperatorProblem.LOST_LINES_SKIPPED.id()
                                : OperatorProblem.ROTATED_FILES_GAP.id(),
                        Problem::code)
                .asString()
                .contains("app.log.1");
    }
}
