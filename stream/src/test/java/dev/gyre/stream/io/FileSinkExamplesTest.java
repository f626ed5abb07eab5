package dev.gyre.stream.io;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a job that sorts requests into a folder for each status, with dead letters. */
@Timeout(120)
class FileSinkExamplesTest {
    record Request(String path, int status) {}

    private static Request read(ObjectMapper json, String line) {
        try {
            return json.readValue(line, Request.class);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Job job(Path log, Path output, Path rejected) {
        var json = new ObjectMapper();
        var byStatus = FileSink.<Request>lines(output).foldersBy(request -> "status=" + request.status());
        return Job.named("requests", flow -> {
            var lines = flow.source("log", TextFiles.file(log))
                    .onError(failed -> failed.map(bad -> bad.record()).sink("dead letters", FileSink.lines(rejected)));
            lines.map(line -> read(json, line)).sink("by status", byStatus);
        });
    }

    @Test
    void endOfTheInputPublishesRecordsAndDeadLetters(@TempDir Path folder) throws IOException, InterruptedException {
        var log = Files.write(
                folder.resolve("app.log"),
                List.of("{\"path\":\"/a\",\"status\":503}", "oops", "{\"path\":\"/b\",\"status\":200}"));
        var output = folder.resolve("output");
        var rejected = folder.resolve("rejected");

        try (var running = LocalJob.start(job(log, output, rejected), JobSettings.workers(2))) {
            running.await();
        }

        assertThat(FileSinkTest.files(output).entrySet().stream()
                        .collect(Collectors.toMap(file -> file.getKey().split("/", -1)[0], Map.Entry::getValue)))
                .isEqualTo(Map.of(
                        "status=200", List.of("Request[path=/b, status=200]"),
                        "status=503", List.of("Request[path=/a, status=503]")));
        assertThat(FileSinkTest.files(rejected).values()).containsExactly(List.of("oops"));
    }
}
