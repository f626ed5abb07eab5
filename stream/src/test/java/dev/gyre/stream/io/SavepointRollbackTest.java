package dev.gyre.stream.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.control.Answer;
import dev.gyre.testsupport.EveryCommit;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Follows "Return to an older savepoint" in the manual, with whole jobs that share an output folder. */
@Timeout(60)
@EveryCommit
class SavepointRollbackTest {
    /** Makes a record so large that a staging sink stores it in a chunk, instead of in the snapshot. */
    private static final String PADDING = " ".repeat(70_000);

    @TempDir
    private Path output;

    @TempDir
    private Path state;

    /** Lines that a sink either writes to their file directly, or stages for a finisher, as it does with Parquet. */
    enum Format implements OutputFormat<String> {
        DIRECT,
        STAGED;

        @Override
        public Encoder<String> newEncoder() {
            return OutputFormat.lines().newEncoder()::encode;
        }

        @Override
        public Optional<Finisher> finisher() {
            return this == STAGED ? Optional.of(new Copying("copy")) : Optional.empty();
        }
    }

    private record Copying(String name) implements OutputFormat.Finisher {
        @Override
        public void finish(InputStream staged, OutputStream file) throws IOException {
            staged.transferTo(file);
        }
    }

    /** An unbounded source that has only the given records so far. */
    private record Input(List<String> records, CountDownLatch exhausted) implements Source<String> {
        Input(String... records) {
            this(List.of(records), new CountDownLatch(1));
        }

        /** Waits until the job has read all records, and throws its failure if it has one. */
        void awaitReadBy(LocalJob job) throws InterruptedException {
            while (exhausted.getCount() > 0) {
                job.awaitComplete(Duration.ofMillis(5));
            }
        }

        @Override
        public List<String> partitions() {
            return List.of("all");
        }

        @Override
        public Partition<String> open(String name, Optional<Object> position) {
            return new Partition<>() {
                private int next = (Integer) position.orElse(0);

                @Override
                public Polled poll(Output<String> out, int max) {
                    if (next < records.size()) {
                        out.emit(records.get(next++) + PADDING);
                    } else {
                        exhausted.countDown();
                    }
                    return Polled.later(Duration.ofMillis(5));
                }

                @Override
                public Object position() {
                    return next;
                }
            };
        }
    }

    @ParameterizedTest
    @EnumSource
    void laterRunResumesWithItsUnpublishedRecordsAfterARollback(Format format) throws Exception {
        leaveUnpublishedRecordAfterSavepoint(format);
        readAndSuspend("rollback", format, "saved");
        resumeAndSuspend("rollback", format, "saved"); // a sink deletes the leftovers of lower generations only

        readAndSuspend("later", format, "saved", "unpublished", "resumed");

        assertThat(published()).containsExactlyInAnyOrder("saved", "unpublished", "resumed");
    }

    @ParameterizedTest
    @EnumSource
    void deletingTheFilesOfAnAbandonedRunLosesNothingOfASuspendedJob(Format format) throws Exception {
        leaveUnpublishedRecordAfterSavepoint(format);
        readAndSuspend("rollback", format, "saved", "before");

        var leftovers = files("{.part-*.pending,.part-*.prepared,_gyre/.part-*.chunk}");
        assertThat(leftovers).isNotEmpty();
        for (var file : leftovers) {
            Files.delete(file);
        }
        resumeAndSuspend("rollback", format, "saved", "before", "after");

        assertThat(published()).containsExactlyInAnyOrder("saved", "before", "after");
    }

    @Test
    void publishedFileTakesThePlaceOfItsDeletedMark() throws Exception {
        saveAndDeleteMarks();

        readAndSuspend("later", Format.DIRECT, "saved", "more");

        assertThat(published()).containsExactlyInAnyOrder("saved", "more");
    }

    @Test
    void fileOfAnotherRunWithTheSameNameAndLengthDoesNotTakeThePlaceOfAMark() throws Exception {
        saveAndDeleteMarks();
        Files.writeString(files("part-*").getFirst(), "other" + PADDING + "\n");

        assertThatThrownBy(() -> readAndSuspend("later", Format.DIRECT, "saved", "more"))
                .hasMessageContaining("has lost 70006 bytes");
    }

    private void saveAndDeleteMarks() throws Exception {
        save(Format.DIRECT);
        var marks = files(".part-*.published*");
        assertThat(marks).isNotEmpty();
        for (var mark : marks) {
            Files.delete(mark);
        }
    }

    private void save(Format format) throws Exception {
        var input = new Input("saved");
        try (var first = start("first", format, input)) {
            input.awaitReadBy(first);
            assertDone(first.savepoint(savepoint()));
            assertDone(first.suspend());
        }
    }

    private void leaveUnpublishedRecordAfterSavepoint(Format format) throws Exception {
        save(format);
        var more = new Input("saved", "unpublished");
        try (var later = start("later", format, more)) {
            more.awaitReadBy(later);
            assertDone(later.snapshot());
            assertDone(later.snapshot()); // names the stored chunk instead of containing its bytes
        }
        assertThat(published()).containsExactly("saved");
    }

    private void readAndSuspend(String run, Format format, String... records) throws Exception {
        var input = new Input(records);
        try (var job = start(run, format, input)) {
            input.awaitReadBy(job);
            assertDone(job.suspend());
        }
    }

    private void resumeAndSuspend(String run, Format format, String... records) throws Exception {
        var input = new Input(records);
        try (var job = start(run, format, input)) {
            assertDone(job.resume());
            input.awaitReadBy(job);
            assertDone(job.suspend());
        }
    }

    /** Starts a run from its own state, or else from the savepoint if that exists. */
    private LocalJob start(String run, Format format, Input input) throws InterruptedException {
        var job = Job.named("copy", flow -> flow.source("in", input).sink("out", FileSink.of(output, format)));
        return LocalJob.start(
                Files.exists(savepoint()) ? job.startingFrom(savepoint()) : job,
                JobSettings.workers(1).withDataDir(state.resolve(run)).withSnapshotInterval(Duration.ofHours(1)));
    }

    private static void assertDone(Future<Answer> answer) throws Exception {
        assertThat(answer.get()).isInstanceOf(Answer.Done.class);
    }

    private Path savepoint() {
        return state.resolve("savepoint");
    }

    private List<String> published() throws IOException {
        var records = new ArrayList<String>();
        for (var file : files("part-*")) {
            Files.readAllLines(file).forEach(line -> records.add(line.strip()));
        }
        return records;
    }

    private List<Path> files(String glob) throws IOException {
        var matcher = output.getFileSystem().getPathMatcher("glob:" + glob);
        try (var files = Files.walk(output)) {
            return files.filter(file -> matcher.matches(output.relativize(file)))
                    .toList();
        }
    }
}
