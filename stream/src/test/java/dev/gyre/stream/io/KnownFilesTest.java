package dev.gyre.stream.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Source;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests files that are edited, replaced, rotated, removed or still being written, during a run or between two runs. */
class KnownFilesTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    @TempDir
    private Path folder;

    private Path file;
    private Optional<Object> position = Optional.empty();

    @BeforeEach
    void name() {
        file = folder.resolve("a.log");
    }

    private void append(String text) throws IOException {
        Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private record Lines(List<String> all) implements Output<String> {
        Lines() {
            this(new ArrayList<>());
        }

        @Override
        public void emit(String value) {
            all.add(value);
        }

        @Override
        public void emit(String value, long time) {
            all.add(value);
        }
    }

    /** Reads until no more lines are available. */
    private static List<String> read(Source.Partition<String> partition) {
        var lines = new Lines();
        int pauses = 0;
        while (pauses < 3) {
            switch (partition.poll(lines, 10)) {
                case Polled.More more -> {}
                case Polled.Later later -> pauses++;
                case Polled.Finished finished -> pauses = 3;
            }
        }
        return lines.all();
    }

    /** Simulates one run of a job, which resumes from the positions of the previous run. */
    private List<String> run(TextFiles files) {
        try (var partition = files.open("a.log", position)) {
            var lines = read(partition);
            position = Optional.of(partition.position());
            return lines;
        }
    }

    @Test
    void editedFileIsRefused() throws IOException {
        append("one\ntwo\n");
        assertThat(run(TextFiles.in(folder))).containsExactly("one", "two");
        Files.writeString(file, "new\none\ntwo\n");
        assertThatThrownBy(() -> run(TextFiles.in(folder)))
                .hasMessageStartingWith(
                        file + " was read up to offset 8, but now has different content; an input file may grow");
    }

    @Test
    void longFileIsKnownByItsBeginningAndByWhatWasReadLast() throws IOException {
        append("0123456789\n".repeat(1_000));
        assertThat(run(TextFiles.in(folder))).hasSize(1_000);
        append("more\n");
        assertThat(run(TextFiles.in(folder))).containsExactly("more");
        var text = Files.readString(file);
        Files.writeString(file, "X" + text.substring(1) + "new\n");
        assertThatThrownBy(() -> run(TextFiles.in(folder))).hasMessageContaining("now has different content");
        Files.writeString(file, text.replace("more\n", "much\n") + "new\n");
        assertThatThrownBy(() -> run(TextFiles.in(folder))).hasMessageContaining("now has different content");
        Files.writeString(file, text + "new\n");
        assertThat(run(TextFiles.in(folder))).containsExactly("new");
    }

    /** Changes a byte in the middle of the file, which keeps its length and its inode. */
    private void editInPlace() throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(new byte[] {'X'}), channel.size() / 2);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void editOfALargeFollowedFileThatGrowsIsRefused(boolean isSingleFile) throws IOException {
        append(("0".repeat(9_999) + "\n").repeat(500));
        var files = (isSingleFile ? TextFiles.file(file) : TextFiles.in(folder)).following(SECOND);
        try (var partition = files.open("a.log", position)) {
            assertThat(read(partition)).hasSize(500);
            append("more\n");
            assertThat(read(partition)).containsExactly("more");
            assertThat(read(partition))
                    .as("the check of an intact file ends meanwhile")
                    .isEmpty();
            editInPlace();
            append("new\n");
            assertThat(read(partition))
                    .as("reading does not wait for the check")
                    .containsExactly("new");

            assertEditStopsTheJob(partition, isSingleFile, () -> {
                for (int i = 0; i < 4; i++) {
                    read(partition);
                }
            });
        }
    }

    @Test
    void editOfALargeFollowedFileIsFoundAlthoughItHasASuccessor() throws IOException {
        append(("0".repeat(9_999) + "\n").repeat(500));
        var log = TextFiles.file(file).following(SECOND).rotationWait(Duration.ZERO);
        try (var partition = log.open("a.log", position)) {
            assertThat(read(partition)).hasSize(500);
            editInPlace();
            append("more\n");
            assertThat(read(partition)).containsExactly("more");
            Files.move(file, folder.resolve("a.log.1"));
            append("new\n");

            assertEditStopsTheJob(
                    partition, true, () -> assertThat(read(partition)).containsExactly("new"));
        }
    }

    /** Asserts that a log, which can continue after an edit, has a finding, and that any other file fails. */
    private static void assertEditStopsTheJob(Source.Partition<String> partition, boolean isLog, Runnable reading) {
        if (isLog) {
            reading.run();
            assertThat(partition.partitionFindings())
                    .singleElement()
                    .matches(finding -> finding.is(OperatorProblem.INPUT_FILE_REPLACED));
        } else {
            assertThatThrownBy(reading::run).hasMessageContaining("now has different content");
        }
    }

    private void replace(String text, boolean isRenamed) throws IOException {
        var written = Files.writeString(isRenamed ? folder.resolve(".new") : file, text);
        Files.setLastModifiedTime(written, FileTime.from(Instant.now().plusMillis(text.hashCode() % 100_000)));
        Files.move(written, file, StandardCopyOption.REPLACE_EXISTING);
    }

    private static String export(String middle) {
        return "0123456789\n".repeat(10_000) + middle + "\n" + "9876543210\n".repeat(10_000);
    }

    @ParameterizedTest
    @CsvSource({"true, ''", "false, ''", "true, more", "false, more"})
    void correctionInTheMiddleIsRefusedAtEachRunUntilItMayBeReadAgain(boolean isRenamed, String added)
            throws IOException {
        var files = TextFiles.in(folder).wholeLines();
        append(export("100"));
        assertThat(run(files)).hasSize(20_001);
        replace(export("100"), true);
        assertThat(run(files)).isEmpty();
        replace(export("100") + "new\n", isRenamed);
        assertThat(run(files)).containsExactly("new");

        replace(export("900") + "new\n" + added, isRenamed);

        assertThatThrownBy(() -> run(files))
                .hasMessageContainingAll(file.toString(), "different content", "skippingLostLines()");
        assertThatThrownBy(() -> run(files)).hasMessageContaining("different content");
        assertThat(run(files.skippingLostLines())).hasSize(20_002).contains("900");
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void correctionInTheMiddleOfAFollowedFileIsRefused(boolean isRenamed, boolean isSingle) throws IOException {
        append(export("100"));
        var files = isSingle ? TextFiles.file(file) : TextFiles.in(folder);
        try (var partition = files.following(SECOND).open("a.log", Optional.empty())) {
            assertThat(read(partition)).hasSize(20_001);
            replace(export("100") + "new\n", true);
            assertThat(read(partition)).containsExactly("new");

            replace(export("900") + "new\nmore\n", isRenamed);

            assertEditStopsTheJob(
                    partition, isSingle, () -> assertThat(read(partition)).containsExactly("more"));
        }
    }

    @Test
    void positionWithoutAChecksumGainsOne() throws IOException {
        append(export("100"));
        run(TextFiles.in(folder));
        position = position.map(fields -> ((List<?>) fields).subList(0, 10)); // those of format 19
        assertThat(run(TextFiles.in(folder))).isEmpty();
        replace(export("100") + "new\n", true);
        assertThat(run(TextFiles.in(folder))).containsExactly("new");

        replace(export("900") + "new\n", true);

        assertThatThrownBy(() -> run(TextFiles.in(folder))).hasMessageContaining("different content");
    }

    @Test
    void positionOfTheFirstReleaseIsReadOnFrom() throws IOException {
        append("one\ntwo\n");
        position = Optional.of(4L);
        assertThat(run(TextFiles.in(folder))).containsExactly("two");
    }

    @Test
    void lineThatGoesOnAfterItWasReadIsRefusedAsItWouldCountTwice() throws IOException {
        append("one\nhello wor");
        assertThat(run(TextFiles.in(folder))).containsExactly("one", "hello wor");
        assertThat(run(TextFiles.in(folder))).isEmpty();
        append("ld");
        assertThatThrownBy(() -> run(TextFiles.in(folder)))
                .hasMessageStartingWith(file + " continues at offset 13 in the middle of a line that starts at");
        append("\ntwo");
        assertThatThrownBy(() -> run(TextFiles.in(folder))).hasMessageContaining("continues at offset 13");
        Files.writeString(file, "one\nhello wor\nld\ntwo\n"); // as the message advises
        assertThat(run(TextFiles.in(folder))).containsExactly("ld", "two");
    }

    @Test
    void lineThatOnlyGetsItsEndLaterCountsOnce() throws IOException {
        append("one\ntwo");
        assertThat(run(TextFiles.in(folder))).containsExactly("one", "two");
        append("\r\nthree\n");
        assertThat(run(TextFiles.in(folder))).containsExactly("three");
    }

    @Test
    void unfinishedLineIsLeftForTheNextRunWhereWholeOnesAreAskedFor() throws IOException {
        append("one\nhello wor");
        assertThat(run(TextFiles.in(folder).wholeLines())).containsExactly("one");
        append("ld\ntwo");
        assertThat(run(TextFiles.in(folder).wholeLines())).containsExactly("hello world");
        assertThat(run(TextFiles.in(folder))).containsExactly("two");
    }

    @Test
    void lastLineIsWaitedForWhileItIsWritten() throws IOException {
        append("one\nhello wor");
        try (var partition = TextFiles.in(folder).open("a.log", Optional.empty())) {
            var lines = new Lines();
            assertThat(partition.poll(lines, 10)).isInstanceOf(Polled.Later.class);
            append("ld");
            assertThat(partition.poll(lines, 10)).isInstanceOf(Polled.Later.class);
            append("\n");
            assertThat(partition.poll(lines, 10)).isEqualTo(Polled.FINISHED);
            assertThat(lines.all()).containsExactly("one", "hello world");
        }
    }

    @Test
    void fileThatNobodyWritesToIsNotWaitedFor() throws IOException {
        append("one\ntwo");
        Files.setLastModifiedTime(file, FileTime.from(Instant.now().minusSeconds(10)));
        try (var partition = TextFiles.in(folder).open("a.log", Optional.empty())) {
            var lines = new Lines();
            assertThat(partition.poll(lines, 10)).isEqualTo(Polled.FINISHED);
            assertThat(lines.all()).containsExactly("one", "two");
        }
    }

    @Test
    void fileThatWasAwayIsReadOnWhenItIsBack() throws IOException {
        append("one\n");
        run(TextFiles.in(folder));
        var elsewhere =
                Files.move(file, Files.createDirectory(folder.resolve("kept")).resolve("a.log"));
        assertThat(run(TextFiles.in(folder))).isEmpty();
        Files.move(elsewhere, file);
        append("two\n");
        assertThat(run(TextFiles.in(folder))).containsExactly("two");
    }

    @Test
    void listedFileThatVanishesUnreadIsMissedAfterARestart() throws IOException {
        append("one\n");
        var files = TextFiles.in(folder);
        files.partitions();
        try (var partition = files.open("a.log", position)) {
            position = Optional.of(partition.position());
        }
        Files.delete(file);

        assertThatThrownBy(() -> run(TextFiles.in(folder))).hasMessageContainingAll("before it was read", "excluding(");
        append("one\n");
        assertThat(run(TextFiles.in(folder))).containsExactly("one");
    }

    @Test
    void renamedFileOfAFolderIsRefusedAsItWouldBeReadTwice() throws IOException {
        append("one\n");
        run(TextFiles.in(folder));
        Files.move(file, folder.resolve("b.log"));
        assertThatThrownBy(() -> run(TextFiles.in(folder)))
                .hasMessageContainingAll(" 4 ", folder.resolve("b.log").toString());
        append("new\n");
        assertThatThrownBy(() -> run(TextFiles.in(folder))).hasMessageContaining("would be read a second time");
    }

    @Test
    void rotatedFileIsReadToItsEndAndThenTheNewOne() throws IOException {
        var alone = TextFiles.file(file).following(SECOND);
        append("one\ntwo\n");
        assertThat(run(alone)).containsExactly("one", "two");
        append("three\n");
        Files.move(file, folder.resolve("a.log.1"));
        assertThat(run(alone)).containsExactly("three");
        append("four\n");
        assertThat(run(alone)).containsExactly("four");
    }

    @Test
    void fileIsRotatedWhileItIsFollowed() throws IOException {
        append("one\n");
        try (var partition = TextFiles.file(file).following(SECOND).open("a.log", Optional.empty())) {
            assertThat(read(partition)).containsExactly("one");
            append("two\nthr");
            Files.move(file, folder.resolve("a.log.1"));
            Files.writeString(folder.resolve("a.log.1"), "ee\n", StandardOpenOption.APPEND);
            append("four\n");
            assertThat(read(partition)).containsExactly("two", "three", "four");
            Files.move(folder.resolve("a.log.1"), folder.resolve("a.log.2"));
            Files.move(file, folder.resolve("a.log.1"));
            append("five\n");
            assertThat(read(partition)).containsExactly("five");
        }
    }

    @Test
    void fileBetweenTwoRotationsIsRead() throws IOException {
        var alone = TextFiles.file(file).following(SECOND);
        append("one\n");
        run(alone);
        Files.move(file, folder.resolve("a.log.2"));
        Files.setLastModifiedTime(folder.resolve("a.log.2"), FileTime.from(Instant.EPOCH));
        Files.writeString(folder.resolve("a.log.1"), "between\n");
        append("new\n");
        assertThat(run(alone)).containsExactly("between", "new");
    }

    @Test
    void copiesOfEditorsAndPipesAreNoFilesOfAFolder() throws Exception {
        append("one\n");
        for (var copy : List.of("a.log~", "#a.log#", "~$a.log", ".a.log.swp")) {
            Files.copy(file, folder.resolve(copy));
        }
        var pipe = folder.resolve("pipe");
        var made = new ProcessBuilder("mkfifo", pipe.toString()).start();
        assertThat(made.waitFor()).isZero();
        assertThat(TextFiles.in(folder).partitions()).containsExactly("a.log");
        assertThatThrownBy(() -> TextFiles.file(pipe).partitions()).hasMessageContaining(pipe + " is a pipe");
        assertThat(TextFiles.file(Path.of("/dev/null")).partitions()).containsExactly("null");
    }

    @Test
    void followedFolderTellsOfNewFilesAndOfRenamedOnesLater() throws IOException {
        append("one\n");
        var files = TextFiles.in(folder).following(SECOND);
        assertThat(files.partitions()).containsExactly("a.log");
        Files.writeString(folder.resolve("b.log"), "two\n");
        assertThat(files.partitions()).containsExactly("a.log", "b.log");
        Files.move(file, folder.resolve("c.log"));
        assertThat(files.partitions()).containsExactly("b.log");
        assertThat(files.partitions()).containsExactly("b.log");
        assertThat(files.partitions()).containsExactly("b.log", "c.log");
    }
}
