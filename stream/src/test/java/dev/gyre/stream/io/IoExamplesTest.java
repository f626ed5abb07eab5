package dev.gyre.stream.io;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.testing.SourceKit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of docs/reference/connectors/files.md and of this package's Javadoc. */
class IoExamplesTest {
    @TempDir
    private Path folder = Path.of("");

    @Test
    void jobCopiesMatchingLinesExactlyOnce() throws IOException, InterruptedException {
        var input = Files.createDirectory(folder.resolve("input"));
        var output = folder.resolve("output");
        var data = folder.resolve("data");
        Files.writeString(input.resolve("app.log"), "INFO started\nERROR disk full\n");

        var job = Job.named(
                "errors",
                flow -> flow.source("logs", TextFiles.in(input))
                        .filter(line -> line.startsWith("ERROR"))
                        .sink("errors", TextFiles.transactional(output)));
        var settings = JobSettings.workers(2)
                .withSnapshotInterval(Duration.ofSeconds(10))
                .withDataDir(data);
        try (var running = LocalJob.start(job, settings)) {
            running.await();
        }

        var lines = new ArrayList<String>();
        try (var parts = Files.list(output)) {
            for (var part : parts.filter(file -> !file.getFileName().toString().startsWith("."))
                    .toList()) {
                assertThat(part.getFileName().toString()).matches("part-\\d{12}-\\d{5}");
                lines.addAll(Files.readAllLines(part));
            }
        }
        assertThat(lines).containsExactly("ERROR disk full");
    }

    record Request(String path, int status) {}

    @Test
    void jobReadsJsonAndKeepsBadLinesWithTheirNumbers() throws IOException, InterruptedException {
        var log = Files.writeString(folder.resolve("app.log"), "{\"path\":\"/a\",\"status\":503}\noops\n");
        var output = folder.resolve("output");
        var rejected = folder.resolve("rejected");

        var json = new ObjectMapper();
        FileFormat<Request> requests = () -> (text, out) -> {
            try {
                out.emit(json.readValue(text.content(), Request.class));
            } catch (JsonProcessingException e) {
                out.reject(text.raw(), e);
            }
        };
        var job = Job.named("failures", flow -> {
            var checked = flow.onError(failed ->
                    failed.map(bad -> bad.record().toString()).sink("dead letters", TextFiles.transactional(rejected)));
            checked.source("log", TextFiles.file(log).as(requests))
                    .filter(request -> request.status() >= 500)
                    .map(Request::path)
                    .sink("paths", TextFiles.transactional(output));
        });
        try (var running = LocalJob.start(job, JobSettings.workers(1))) {
            running.await();
        }

        assertThat(SourceKit.of(TextFiles.in(output)).run()).containsExactly("/a");
        assertThat(SourceKit.of(TextFiles.in(rejected)).run())
                .singleElement()
                .asString()
                .contains("line 2 of " + log, "oops");
    }

    @Test
    void followedFileWithholdsALineWithoutATerminator() throws IOException {
        var log = Files.writeString(folder.resolve("app.log"), "caf\u00e9\nincomplete", StandardCharsets.ISO_8859_1);
        Source<String> lines =
                TextFiles.file(log).charset(StandardCharsets.ISO_8859_1).following(Duration.ofMillis(500));
        assertThat(SourceKit.of(lines).run()).containsExactly("caf\u00e9");
    }

    @Test
    void jobRunsFromMemoryToMemory() throws InterruptedException {
        List<Long> squares = new ArrayList<>();
        var job = Job.named(
                "squares",
                flow -> flow.source("numbers", Sources.range(1, 4))
                        .map(number -> number * number)
                        .sink("squares", Sinks.collecting(squares)));
        try (var running = LocalJob.start(job, JobSettings.workers(1))) {
            running.await();
        }
        assertThat(squares).containsExactly(1L, 4L, 9L);
    }

    @Test
    void listIsSplitIntoContiguousPartitions() {
        Source<String> words = Sources.of(List.of("a", "b", "c", "d"), 2);
        Source<Long> numbers = Sources.range(0, 1_000_000, 8);
        assertThat(SourceKit.of(words).run()).containsExactlyInAnyOrder("a", "b", "c", "d");
        assertThat(SourceKit.of(words).positions().values()).containsExactly(0L, 2L);
        assertThat(numbers.partitions()).hasSize(8);
    }
}
