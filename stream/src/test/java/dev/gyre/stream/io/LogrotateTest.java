package dev.gyre.stream.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.gyre.stream.Job;
import dev.gyre.stream.LocalJob;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Writes one log for each mode of the real logrotate, which rotates them all every second. Each is read by a job, by a
 * reader that restarts after every poll, and by one that runs only at the start and at the end.
 */
class LogrotateTest {
    private static final int SECONDS = Integer.getInteger("logrotate.seconds", 3);
    private static final Path LOGROTATE = Path.of("/usr/sbin/logrotate");
    private static final Duration INTERVAL = Duration.ofMillis(20);

    private static final List<String> MODES = List.of(
            "create",
            "nocreate",
            "create;compress",
            "create;compress;delaycompress",
            "create;dateext;dateformat -%s",
            "create;dateext;dateformat -%Y-%m-%d-%H%M%S;compress;extension .log",
            "create;extension .log;start 0",
            "create;olddir old;compress",
            "create;olddir ../archive;compress;delaycompress",
            "renamecopy;olddir old",
            "create;compress;# through a link",
            "copy",
            "copytruncate",
            "copytruncate;compress");

    @TempDir
    private Path folder;

    /** A log with its writer and its readers. */
    private static final class Log {
        final String mode;
        final Path file;
        /** Exists while the log is open, so that logrotate can wait, as it does for a server to reopen its log. */
        final Path writing;

        final TextFiles source;
        final PartitionRun restarting;
        final PartitionRun rare;
        final BlockingQueue<String> ofJob = new LinkedBlockingQueue<>();

        Log(String mode, Path home) throws IOException {
            this.mode = mode;
            file = Files.createDirectories(home.resolve("logs/old")).resolveSibling("app.log");
            writing = home.resolve("writing");
            var archive = Files.createDirectory(home.resolve("archive"));
            var path = mode.contains("link") ? Files.createSymbolicLink(home.resolve("app.log"), file) : file;
            var log = TextFiles.file(path).following(INTERVAL);
            source = mode.contains("archive") ? log.rotatedTo(archive) : log;
            restarting = new PartitionRun(source, "app.log");
            rare = new PartitionRun(source, "app.log");
        }

        void write(int number) throws IOException {
            Files.createFile(writing);
            try (var out = new FileOutputStream(file.toFile(), true)) {
                out.write((line(number) + "\n").getBytes(StandardCharsets.UTF_8));
            }
            Files.delete(writing);
        }

        String configuration() {
            return file + " {\nrotate " + (SECONDS + 5) + "\nmissingok\n" + mode.replace(';', '\n')
                    + "\npostrotate\nwhile [ -e " + writing + " ]; do sleep 0.01; done\nendscript\n}\n";
        }
    }

    private static String line(int number) {
        return "request " + number + " has been answered";
    }

    @Test
    void logsArriveCompleteInEveryModeAndCopytruncateWarns() throws Exception {
        assumeTrue(Files.isExecutable(LOGROTATE) || "true".equals(System.getenv("CI")), "logrotate is not installed");
        var logs = new ArrayList<Log>();
        var configuration = new StringBuilder();
        for (var mode : MODES) {
            var log = new Log(mode, folder.resolve("log" + logs.size()));
            logs.add(log);
            configuration.append(log.configuration());
            log.write(0);
            log.restarting.read();
            log.rare.read();
            log.rare.close();
        }
        var job = Job.named("logs", flow -> {
            for (var log : logs) {
                flow.source(log.mode, log.source).sink("to " + log.mode, Sinks.forEach(log.ofJob::add));
            }
        });
        try (var running = LocalJob.start(job, LocalJob.Settings.workers(1).restarts(0))) {
            for (var log : logs) {
                assertThat(log.ofJob.poll(60, TimeUnit.SECONDS)).isEqualTo(line(0));
            }
            int count = writeAndRotate(logs, Files.writeString(folder.resolve("logrotate.conf"), configuration));
            var written =
                    IntStream.range(0, count).mapToObj(LogrotateTest::line).toList();
            var softly = new SoftAssertions();
            for (var log : logs) {
                var ofJob = new ArrayList<>(List.of(line(0)));
                while (!ofJob.getLast().equals(written.getLast())) {
                    var next = log.ofJob.poll(30, TimeUnit.SECONDS);
                    assertThat(next).as("%s: %s", log.mode, running.failure()).isNotNull();
                    ofJob.add(next);
                }
                check(softly, log.mode + ", job", ofJob, written);
                for (var run : List.of(log.restarting, log.rare)) {
                    run.read();
                    run.close();
                    check(softly, log.mode + (run == log.rare ? ", rare" : ", restarting"), run.lines, written);
                    if (log.mode.contains("copytruncate")) {
                        softly.assertThat(run.warnings).isNotEmpty().allMatch(text -> text.contains("copytruncate"));
                    } else {
                        softly.assertThat(run.warnings).as(log.mode).isEmpty();
                    }
                }
            }
            softly.assertAll();
            assertThat(running.failure()).isEmpty();
        }
    }

    private static void check(SoftAssertions softly, String what, List<String> read, List<String> written) {
        if (what.contains("copytruncate")) {
            softly.assertThat(written).as(what).containsSubsequence(read);
            softly.assertThat(read).as(what).endsWith(written.getLast()).hasSizeGreaterThan(written.size() / 2);
        } else {
            softly.assertThat(read).as(what).isEqualTo(written);
        }
    }

    /** Writes lines before, during and after each rotation, and returns their number. */
    private int writeAndRotate(List<Log> logs, Path configuration) throws IOException, InterruptedException {
        int count = 1;
        var report = folder.resolve("logrotate.out");
        for (int second = 0; second < SECONDS; second++) {
            var logrotate = new ProcessBuilder(
                            LOGROTATE.toString(), "-f", "-s", folder + "/state", configuration.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(report.toFile())
                    .start();
            // Names with a date differ only if a full second lies between two runs.
            long next = Long.MAX_VALUE;
            while (System.nanoTime() < next) {
                for (var log : logs) {
                    log.write(count);
                    log.restarting.poll();
                    log.restarting.close();
                }
                count++;
                if (next == Long.MAX_VALUE && !logrotate.isAlive()) {
                    next = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
                }
                Thread.sleep(INTERVAL);
            }
            assertThat(logrotate.exitValue()).as(Files.readString(report)).isZero();
        }
        return count;
    }
}
