package dev.gyre.stream.io;

import static dev.gyre.stream.io.RotationTest.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.gyre.core.Problem;
import dev.gyre.core.ProblemCode;
import dev.gyre.stream.Job;
import dev.gyre.stream.JobException;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.connector.ForwardingSource;
import dev.gyre.stream.files.FileStat;
import dev.gyre.stream.files.SinkFileSystem;
import dev.gyre.stream.testing.SinkKit;
import dev.gyre.testsupport.EveryCommit;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests at which files a job stops that is run again and again, and how it goes on. */
@EveryCommit
class FileJobsTest {
    @TempDir
    private Path home;

    private Path input;
    private Path output;

    @BeforeEach
    void createInput() throws IOException {
        input = Files.createDirectory(home.resolve("input"));
        output = home.resolve("output");
    }

    /** Writes a file under a hidden name, and renames it. */
    private void export(String name, String text) throws IOException {
        Files.createDirectories(input.resolve(name).getParent());
        Files.move(
                Files.writeString(input.resolve(".new"), text),
                input.resolve(name),
                StandardCopyOption.REPLACE_EXISTING);
    }

    /** Runs the job, and takes its output as a consumer would. A completed job leaves only marks hidden. */
    private List<String> run(Source<String> source) throws IOException, InterruptedException {
        var job = Job.named("copy", flow -> flow.source("in", source).sink("out", TextFiles.transactional(output)));
        try (var running = LocalJob.start(job, JobSettings.workers(1).withDataDir(home.resolve("state")))) {
            running.await();
        }
        var lines = new ArrayList<String>();
        for (var name : new SinkFileSystem().list(output)) {
            if (name.endsWith(".published")) {
                continue;
            }
            assertThat(name).startsWith("part");
            lines.addAll(Files.readAllLines(output.resolve(name)));
            Files.delete(output.resolve(name));
        }
        return lines;
    }

    private void assertStopsTwice(Source<String> source, ProblemCode code, String... words) throws IOException {
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> run(source))
                    .hasMessageContainingAll(words)
                    .isInstanceOfSatisfying(
                            JobException.class,
                            stop -> assertThat(stop.finding().map(Problem::code))
                                    .contains(code.id()));
        }
        assertThat(TransactionalFilesTest.output(output)).isEmpty();
    }

    @Test
    void newLogIsReadFromItsOldestRotatedFile() throws Exception {
        var logs = TextFiles.in(input).matching("*.log").rotationWait(Duration.ZERO);
        export("a.log.1", "before the job\n");
        export("a.log", "a\n");
        assertThat(run(logs)).containsExactly("a");

        export("b.log.2", "one\n");
        RotationTest.gzip(input.resolve("b.log.2"));
        Files.delete(input.resolve("b.log.2"));
        export("b.log.1", "two\n");
        export("b.log", "three\n");
        assertThat(run(logs)).containsExactly("one", "two", "three");

        append(input.resolve("b.log.1"), "late\n");
        assertThat(run(logs)).containsExactly("late");
    }

    @Test
    void newFileIsNotTakenForALogBecauseOfUploadsOrArchivedFiles() throws Exception {
        var files = TextFiles.in(input).matching("*.csv");
        export("orders-2026-01.csv", "old\n");
        assertThat(run(files)).containsExactly("old");
        Files.move(
                input.resolve("orders-2026-01.csv"),
                Files.createDirectory(input.resolve("done")).resolve("orders-2026-01.csv"));
        export("orders.csv.4711.tmp", "upload\n");
        export("orders.csv", "new\n");

        assertStopsTwice(files, OperatorProblem.ROTATED_FILE_SKIPPED, "orders-2026-01.csv", "excluding(");
        assertThat(run(files.excluding("done"))).containsExactly("new");
    }

    @Test
    void newLinkDoesNotLeadToTheTargetsOfOthers() throws Exception {
        for (var day : List.of("2026-01-01", "2026-01-02")) {
            Files.createSymbolicLink(
                    input.resolve(day), Files.writeString(home.resolve("sales-" + day + ".csv"), day + "\n"));
            assertThat(run(TextFiles.in(input))).containsExactly(day);
        }
    }

    @Test
    void truncatedLogStopsTheJobUntilLostLinesMayBeSkipped() throws Exception {
        var log = TextFiles.file(input.resolve("a.log")).rotationWait(Duration.ZERO);
        export("a.log", "one\n");
        run(log);
        append(input.resolve("a.log"), "two\n");
        Files.copy(input.resolve("a.log"), input.resolve("a.log.1"));
        Files.writeString(input.resolve("a.log"), "three\n");

        assertStopsTwice(log, OperatorProblem.INPUT_FILE_TRUNCATED, "a.log");
        assertThat(run(log.skippingLostLines())).containsExactly("two", "three");
    }

    @Test
    void editedLogStopsTheJobAndThenContinuesWithoutRepeatingLines() throws Exception {
        var log = TextFiles.file(input.resolve("a.log")).rotationWait(Duration.ZERO);
        var rest = "x".repeat(2_000) + "\nlast\n";
        exportOn(1, "a.log.1", "before the job\n");
        export("a.log", "secret\n" + rest);
        assertThat(run(log)).hasSize(3);
        Files.writeString(input.resolve("a.log"), rest + "new\n");

        assertStopsTwice(log, OperatorProblem.INPUT_FILE_REPLACED, "a.log", "edited");
        assertThat(run(log.skippingLostLines())).containsExactly("new");
        assertThat(run(log)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void inputInSubfoldersStopsTheJobButLeftoversDoNot(boolean isComplete) throws Exception {
        var text = TextFiles.in(input).matching("*.csv");
        var complete = CompleteFiles.in(input).matching("*.csv");
        var source = isComplete ? complete.lines() : text;
        assertThat(run(source)).isEmpty();
        for (var name : List.of("_SUCCESS", ".a.csv", "b.csv.tmp", "_temporary/c.csv", "notes/d.txt")) {
            export(name, "x\n");
        }
        Files.createDirectory(input.resolve("empty"));
        assertThat(run(source)).isEmpty();

        export("2026/03/a.csv", "a\n");
        assertStopsTwice(source, OperatorProblem.INPUT_FILES_UNREAD, "2026", "recursive()");
        var recursive = isComplete ? complete.recursive().lines() : text.recursive();
        assertThat(run(recursive)).containsExactly("a");

        Files.createSymbolicLink(input.resolve("link.csv"), home.resolve("unmounted"));
        assertStopsTwice(recursive, OperatorProblem.INPUT_FILES_UNREAD, "link.csv", "excluding(");
        assertThat(run(
                        isComplete
                                ? complete.excluding("2026", "link.csv").lines()
                                : text.excluding("2026", "link.csv")))
                .isEmpty();
    }

    @Test
    void completeFileThatIsReplacedIsComparedWithWhatWasRead() throws Exception {
        var files = CompleteFiles.in(input);
        export("a.csv", "1\n2\n");
        assertThat(run(files.lines())).containsExactly("1", "2");
        export("a.csv", "1\n2\n");
        assertThat(run(files.lines())).isEmpty();
        export("a.csv", "1\n2\n3\n");
        assertThat(run(files.lines())).containsExactly("3");

        export("a.csv", "1\n9\n3\n");

        assertStopsTwice(files.lines(), OperatorProblem.INPUT_FILE_REPLACED, "a.csv", "readingNewVersions()");
        assertThat(run(files.readingNewVersions().lines())).containsExactly("1", "9", "3");
        assertThat(run(files.lines())).isEmpty();
    }

    private void setTime(String name, int day) throws IOException {
        Files.setLastModifiedTime(input.resolve(name), FileTime.from(day, TimeUnit.DAYS));
    }

    private void exportOn(int day, String name, String text) throws IOException {
        export(name, text);
        setTime(name, day);
    }

    private void move(String name, String target) throws IOException {
        if (target.equals(name + ".gz")) {
            RotationTest.gzip(input.resolve(name));
            Files.delete(input.resolve(name));
        } else {
            Files.move(input.resolve(name), input.resolve(target));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a.log.1", "a.log.old", "yesterday"})
    void successorWithTheSameContentIsRead(String rotated) throws Exception {
        var logs = TextFiles.in(input).matching("*.log").rotationWait(Duration.ZERO);
        exportOn(1, "a.log", "ok\n");
        run(logs);
        move("a.log", rotated);
        exportOn(2, "a.log", "ok\n");

        assertThat(run(logs)).containsExactly("ok");
        assertThat(run(logs)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"a.log.1, 2", "a.log.1.xz, 1"})
    void logThatMayBeACopyOrARepetitionStopsTheJob(String rotated, int day) throws Exception {
        var logs = TextFiles.in(input).matching("*.log").rotationWait(Duration.ZERO);
        exportOn(1, "a.log", "ok\n");
        run(logs);
        exportOn(day, rotated, day == 1 ? "packed" : "ok\n");
        exportOn(3, "a.log", "ok\n");

        assertStopsTwice(logs, OperatorProblem.ROTATED_FILE_LOST, "a.log", "skippingLostLines()");
        assertThat(run(logs.skippingLostLines())).isEmpty();
        assertThat(run(logs)).isEmpty();
    }

    private void assertRefused(Source<String> source, String name) throws IOException {
        assertStopsTwice(source, OperatorProblem.INPUT_FILE_DUPLICATED, name, "excluding(");
    }

    @ParameterizedTest
    @ValueSource(strings = {"3\n", "1\n", "1\n2\n"})
    void rotatedFileThatThePatternMatchesStopsTheJobUntilItIsLeftOut(String next) throws Exception {
        var logs = TextFiles.in(input).matching("*.log").rotationWait(Duration.ZERO);
        exportOn(1, "app.log", "1\n");
        run(logs);
        append(input.resolve("app.log"), "2\n");
        setTime("app.log", 2);
        move("app.log", "app-2026-01-01.log");
        exportOn(3, "app-2026-01-02.log", "between\n");
        exportOn(4, "app.log", next);

        assertRefused(logs, "app-2026-01-01.log");
        assertRefused(logs.skippingLostLines(), "app-2026-01-01.log");
        assertThat(run(logs.excluding("app-2026-01-01.log")))
                .containsExactlyInAnyOrder(("2\nbetween\n" + next).split("\n"));
    }

    /** Returns a source of complete files with some partitions, or for 0 one of text files. */
    private Source<String> source(int partitions, String excluded) {
        return partitions == 0
                ? TextFiles.in(input).excluding(excluded)
                : CompleteFiles.in(input)
                        .excluding(excluded)
                        .partitions(partitions)
                        .lines();
    }

    @ParameterizedTest
    @CsvSource({"0, d1.gz", "1, d1.gz", "7, d1.gz", "1, d1.done", "7, d1.done", "1, other", "7, other"})
    void fileThatIsCompressedOrRenamedStopsTheJobUntilItIsLeftOut(int partitions, String target) throws Exception {
        exportOn(1, "d1", "1\n");
        run(source(partitions, "none"));
        move("d1", target);
        exportOn(2, "d2", "2\n");

        assertRefused(source(partitions, "none"), target);
        assertThat(run(source(partitions, target))).containsExactly("2");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void newFileWithTheInodeAndContentOfADeletedOneIsRead(int partitions) throws Exception {
        Files.writeString(input.resolve("d1"), "1\n");
        run(source(partitions, "none"));
        long inode = FileStat.at(input.resolve("d1")).orElseThrow().id();
        Files.delete(input.resolve("d1"));
        for (int i = 0; i < 200; i++) {
            var file = Files.writeString(input.resolve(".new" + i), "1\n");
            if (FileStat.at(file).orElseThrow().id() == inode) {
                Files.move(file, input.resolve("d2"));
            }
        }
        assumeThat(input.resolve("d2")).as("a file with the same inode").exists();
        assumeThat(FileStat.at(input).orElseThrow().created())
                .as("the creation time")
                .isNotZero();

        assertThat(run(source(partitions, "none"))).containsExactly("1");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void fileThatIsDecompressedStopsTheJob(int partitions) throws Exception {
        exportOn(1, "d1", "1\n");
        move("d1", "d1.gz");
        run(source(partitions, "none"));
        exportOn(1, "d1", "1\n");
        Files.delete(input.resolve("d1.gz"));

        assertRefused(source(partitions, "none"), "d1.gz");
        assertThat(run(source(partitions, "d1"))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 7})
    void filesThatOnlyHaveTheSameContentAreAllRead(int partitions) throws Exception {
        var files = source(partitions, "none");
        exportOn(1, "a", "ok\n");
        assertThat(run(files)).containsExactly("ok");
        exportOn(1, "b", "ok\n");
        exportOn(2, "a.copy", "ok\n");
        assertThat(run(files)).containsExactly("ok", "ok");

        exportOn(3, "c", "ok\n");
        exportOn(3, "b.next", "other\n");
        Files.delete(input.resolve("a"));
        assertThat(run(files)).containsExactlyInAnyOrder("ok", "other");
        Files.delete(input.resolve("b"));
        assertThat(run(files)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"secret\nforged", "secret\rforged"})
    void everySinkOfLinesRefusesALineBreak(String text) {
        var console = Sinks.printing(new PrintStream(OutputStream.nullOutputStream()));
        for (var sink :
                List.of(TextFiles.transactional(output), TextFiles.writer(output), FileSink.lines(output), console)) {
            try (var kit = SinkKit.of(sink)) {
                assertThatThrownBy(() -> kit.write(text))
                        .hasMessageContaining("Multiline")
                        .hasMessageNotContaining("secret");
            }
        }
    }

    @Test
    void lineBreaksAreWrittenIfTheyAreAllowed() throws Exception {
        var job = Job.named("reports", flow -> {
            var reports = flow.source("in", Sources.of(List.of("a\nb"), 1));
            reports.map(Multiline::new).sink("reports", TextFiles.transactional(output));
        });
        try (var running = LocalJob.start(job, JobSettings.workers(1))) {
            running.await();
        }

        assertThat(TransactionalFilesTest.output(output)).containsExactly("a", "b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void firstRunReadsRotatedFilesIfItIsAskedTo(boolean isSingle) throws Exception {
        exportOn(1, "a.log.2", "one\n");
        exportOn(2, "a.log.1", "two\n");
        exportOn(3, "a.log", "three\n");
        var log = isSingle
                ? TextFiles.file(input.resolve("a.log"))
                : TextFiles.in(input).matching("*.log");
        var all = log.fromOldestRotated().rotationWait(Duration.ZERO);

        assertThat(run(all)).containsExactly("one", "two", "three");
        assertThat(run(all)).isEmpty();
    }

    @Test
    void linesThatAreAddedToAnyRotatedFileAreRead() throws Exception {
        var log = TextFiles.file(input.resolve("a.log")).rotationWait(Duration.ZERO);
        exportOn(1, "a.log", "first\n");
        run(log);
        move("a.log", "a.log-20260101");
        for (int day = 2; day <= 8; day++) {
            exportOn(day, "a.log-2026010" + day, "day " + day + "\n");
        }
        exportOn(9, "a.log", "last\n");
        assertThat(run(log)).hasSize(8);
        assertThat(run(log)).isEmpty();

        append(input.resolve("a.log-20260101"), "late\n");

        assertThat(run(log)).containsExactly("late");
    }

    /** Returns a source that deletes a file between its listing and the first attempt to open it. */
    private Source<String> deleting(String name, Source<String> files) {
        return new ForwardingSource<>(files) {
            @Override
            public Partition<String> open(String partition, Optional<Object> position) {
                delete(name);
                return super.open(partition, position);
            }

            @Override
            protected Partition<String> wrap(String partition, Partition<String> reader) {
                return reader;
            }
        };
    }

    private void delete(String name) {
        try {
            Files.deleteIfExists(input.resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void textFileThatIsDeletedAfterTheListingStopsEachRunUntilItIsLeftOut() throws Exception {
        export("a", "1\n");
        export("b", "2\n");
        assertThatThrownBy(() -> run(deleting("b", TextFiles.in(input)))).hasMessageContaining("before it was read");

        assertStopsTwice(
                TextFiles.in(input),
                OperatorProblem.INPUT_FILES_UNREAD,
                input.resolve("b").toString());
        assertThat(run(TextFiles.in(input).excluding("b"))).containsExactly("1");
    }

    @Test
    void emptyFileMayBeDeletedAfterTheListing() throws Exception {
        export("a", "1\n");
        export("lock", "");
        assertThat(run(deleting("lock", TextFiles.in(input)))).containsExactly("1");
        assertThat(run(TextFiles.in(input))).isEmpty();
    }

    @Test
    @Timeout(60)
    void followedCompleteFileThatIsDeletedAfterTheListingStopsEachRunUntilItIsLeftOut() throws Exception {
        export("a", "1\n");
        export("b", "2\n");
        var files = CompleteFiles.in(input).following(Duration.ofMillis(20));
        FileFormat<String> deleting = () -> (text, out) -> {
            delete("b");
            out.emit(text.content());
        };
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> run(files.as(deleting)))
                    .hasMessageContainingAll(input.resolve("b").toString(), "deleted before it was read");
        }

        var job = Job.named(
                "copy",
                flow -> flow.source("in", files.excluding("b").lines()).sink("out", TextFiles.transactional(output)));
        try (var running = LocalJob.start(job, JobSettings.workers(1).withDataDir(home.resolve("state")))) {
            running.stopWhenCaughtUp();
        }
        assertThat(TransactionalFilesTest.output(output)).containsExactly("1");
    }

    @Test
    void jobThatIsPointedAtAnotherFolderComparesTheFilesThatItKnows() throws Exception {
        export("a", "1\n");
        run(TextFiles.in(input));
        input = Files.createDirectory(home.resolve("other"));
        export("a", "2\n");
        export("b", "3\n");
        assertStopsTwice(TextFiles.in(input), OperatorProblem.INPUT_FILE_REPLACED, "different content");

        export("a", "1\n");
        assertThat(run(TextFiles.in(input))).containsExactly("3");
    }
}
