package dev.gyre.stream.io;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.Job;
import dev.gyre.stream.JobException;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import dev.gyre.testsupport.ChildProcess;
import dev.gyre.testsupport.Slow;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests names outside ASCII in a JVM without a locale, as many containers start it. */
@Slow
@EnabledOnOs(OS.LINUX)
class AsciiLocaleTest {
    @Test
    void sourcesAndSinksFailWithTheRemedy(@TempDir Path home) throws Exception {
        // A URI names the bytes, whatever the locale of this JVM is.
        var city = Files.createDirectories(Path.of(URI.create(home.toUri() + "in/city=K%C3%B6ln")));
        Files.writeString(city.resolve("part"), "a\n");

        try (var child = ChildProcess.java(home.resolve("log"), Map.of("LC_ALL", "C"), Jobs.class, home.toString())) {
            child.await("the jobs", () -> child.log().contains("all have run"));

            assertThat(child.log().lines().filter(line -> line.startsWith("outcome")))
                    .hasSize(3)
                    .allSatisfy(line -> assertThat(line)
                            .contains("city=K", "LC_ALL=C.UTF-8")
                            .doesNotContain("restarts", "onError"));
        }
    }

    static final class Jobs {
        private Jobs() {}

        public static void main(String[] args) throws InterruptedException {
            var in = Path.of(args[0], "in");
            var complete = CompleteFiles.in(in).recursive().lines();
            var sink =
                    FileSink.of(Path.of(args[0], "out"), OutputFormat.lines()).foldersByColumn("city", line -> line);

            run(Job.named(
                    "text",
                    flow -> flow.source("in", TextFiles.in(in).recursive()).discard()));
            run(Job.named("complete", flow -> flow.source("in", complete).discard()));
            run(Job.named("sink", flow -> flow.source("in", Sources.of("Köln")).sink("out", sink)));
            System.out.println("all have run");
        }

        private static void run(Job job) throws InterruptedException {
            try (var running = LocalJob.start(job, JobSettings.workers(1))) {
                running.await();
                System.out.println("outcome: complete");
            } catch (JobException e) {
                System.out.println("outcome: " + e.getMessage());
            }
        }
    }
}
