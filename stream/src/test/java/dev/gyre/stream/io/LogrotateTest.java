package dev.gyre.stream.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.testsupport.Effort;
import dev.gyre.testsupport.Needs;
import dev.gyre.testsupport.Program;
import dev.gyre.testsupport.ReleaseCheck;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Writes one log for each mode of the real logrotate. Each is read by a reader that stays open, by one that restarts
 * after every poll, and by one that runs only at the start and at the end. Wherever the mode allows it, the writer
 * continues in the rotated file for a while, as a server does until it reopens its log.
 *
 * <p>In an ordinary build, the writers, logrotate and the readers take turns, so nothing depends on timing. In the
 * release check, they also run at the same time, beside a job, with a rotation every second.
 */
@Needs(Program.LOGROTATE)
class LogrotateTest {
    private static final Duration INTERVAL = Duration.ofMillis(20);

    /** The number of lines that a late writer adds to a rotated file. */
    private static final int LATE_LINES = 5;

    /** ROUND keeps the names of two rotations apart that have the same date. */
    private static final List<String> MODES = List.of(
            "create",
            "nocreate",
            "create;compress",
            "create;compress;delaycompress",
            "create;dateext;dateformat -%s-ROUND",
            "create;dateext;dateformat -%Y-%m-%d-ROUND;compress;extension .log",
            "create;extension .log;start 0",
            "create;olddir old;compress",
            "create;olddir ../archive;compress;delaycompress",
            "renamecopy;olddir old",
            "create;compress;# through a link",
            "create;compress;delaycompress;# as part of a folder",
            "copy",
            "copytruncate",
            "copytruncate;compress");

    @TempDir
    private Path folder;

    private final List<Log> logs = new ArrayList<>();
    private final SoftAssertions softly = new SoftAssertions();
    private int written;

    /** A log with its writer and its readers. */
    private static final class Log {
        final String mode;
        final Path file;
        /** Exists during a write, so that logrotate can wait before it deletes the file that is being written. */
        final Path writing;

        final TextFiles source;
        final PartitionRun steady;
        final PartitionRun restarting;
        final PartitionRun rare;
        final BlockingQueue<String> ofJob = new LinkedBlockingQueue<>();

        private @Nullable OutputStream writer;

        Log(String mode, Path home) throws IOException {
            this.mode = mode;
            file = Files.createFile(
                    Files.createDirectories(home.resolve("logs/old")).resolveSibling("app.log"));
            writing = home.resolve("writing");
            var archive = Files.createDirectory(home.resolve("archive"));
            var path = mode.contains("link") ? Files.createSymbolicLink(home.resolve("app.log"), file) : file;
            var log = mode.contains("folder")
                    ? TextFiles.in(home.resolve("logs")).matching("*.log")
                    : TextFiles.file(path);
            source = (mode.contains("archive") ? log.rotatedTo(archive) : log).following(INTERVAL);
            steady = new PartitionRun(source, "app.log");
            restarting = new PartitionRun(source, "app.log");
            rare = new PartitionRun(source, "app.log");
        }

        /** Returns whether logrotate deletes the rotated file at once, so that the writer must not be late. */
        boolean deletesAtOnce() {
            return mode.contains("renamecopy") || (mode.contains("compress") && !mode.contains("delaycompress"));
        }

        boolean truncates() {
            return mode.contains("copytruncate");
        }

        void write(String line) throws IOException {
            Files.createFile(writing);
            if (writer == null) {
                if (mode.startsWith("create")) {
                    // If the writer created the log first, logrotate would set it aside under a name outside the
                    // series.
                    await().pollInSameThread().pollDelay(Duration.ZERO).until(() -> Files.exists(file));
                }
                writer = new FileOutputStream(file.toFile(), true);
            }
            writer.write((line + "\n").getBytes(StandardCharsets.UTF_8));
            if (deletesAtOnce()) {
                closeWriter();
            }
            Files.delete(writing);
        }

        void closeWriter() throws IOException {
            if (writer != null) {
                writer.close();
                writer = null;
            }
        }

        String configuration(int round) {
            var directives = mode.replace(';', '\n').replace("ROUND", Integer.toString(round));
            var script = "postrotate\nwhile [ -e " + writing + " ]; do sleep 0.01; done\nendscript\n";
            return file + " {\nrotate " + (round + 2) + "\n" + directives + "\n" + (deletesAtOnce() ? script : "")
                    + "}\n";
        }
    }

    @BeforeEach
    void startLogs() throws IOException {
        for (var mode : MODES) {
            logs.add(new Log(mode, folder.resolve("log" + logs.size())));
        }
        writeAndPoll();
        for (var log : logs) {
            log.rare.read();
            log.rare.close();
        }
    }

    @AfterEach
    void close() throws IOException {
        reopenLogs();
        for (var log : logs) {
            List.of(log.steady, log.restarting, log.rare).forEach(PartitionRun::close);
        }
    }

    @Test
    void logsArriveCompleteInEveryModeAndCopytruncateWarns() throws IOException, InterruptedException {
        for (int round = 0; round < 4; round++) {
            awaitSuccess(startLogrotate(round));
            for (int line = 0; line < LATE_LINES; line++) {
                writeAndPoll();
            }
            reopenLogs();
            // The rounds differ in how far the readers are behind at the next rotation.
            for (int line = 0; line <= 2 * round; line++) {
                writeAndPoll();
            }
        }
        checkReaders(false);
        softly.assertAll();
    }

    @Test
    @ReleaseCheck
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void logsThatAreRotatedEverySecondArriveComplete() throws IOException, InterruptedException {
        var job = Job.named("logs", flow -> {
            for (var log : logs) {
                flow.source(log.mode, log.source).sink("to " + log.mode, Sinks.forEach(log.ofJob::add));
            }
        });
        try (var running = LocalJob.start(job, JobSettings.workers(2).withRestarts(0))) {
            for (var log : logs) {
                assertThat(readUpToLastLine(log, running)).containsExactly(line(0));
            }
            long start = System.nanoTime();
            for (int round = 0; round < Effort.scale(10, 120); round++) {
                var logrotate = startLogrotate(round);
                while (logrotate.isAlive()) {
                    tick();
                }
                awaitSuccess(logrotate);
                for (int line = 0; line < LATE_LINES; line++) {
                    tick();
                }
                reopenLogs();
                do {
                    tick();
                } while (System.nanoTime() - start < TimeUnit.SECONDS.toNanos(round + 1));
            }
            for (var log : logs) {
                var read = new ArrayList<>(List.of(line(0)));
                read.addAll(readUpToLastLine(log, running));
                checkLines(log.mode + ", job", read, log.truncates());
            }
        }
        checkReaders(true);
        softly.assertAll();
    }

    private static String line(int number) {
        return "request " + number + " has been answered";
    }

    private void writeAndPoll() throws IOException {
        for (var log : logs) {
            log.write(line(written));
            log.steady.poll();
            log.restarting.poll();
            log.restarting.close();
        }
        written++;
    }

    private void tick() throws IOException, InterruptedException {
        writeAndPoll();
        Thread.sleep(INTERVAL);
    }

    private void reopenLogs() throws IOException {
        for (var log : logs) {
            log.closeWriter();
        }
    }

    private Process startLogrotate(int round) throws IOException {
        var text = new StringBuilder();
        logs.forEach(log -> text.append(log.configuration(round)));
        var configuration = Files.writeString(folder.resolve("logrotate.conf"), text);
        Files.setPosixFilePermissions(configuration, PosixFilePermissions.fromString("rw-------"));
        return new ProcessBuilder(
                        Program.LOGROTATE.path().toString(), "-f", "-s", folder + "/state", configuration.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("logrotate.out").toFile())
                .start();
    }

    private void awaitSuccess(Process logrotate) throws IOException, InterruptedException {
        int status = logrotate.waitFor();
        assertThat(status).as(Files.readString(folder.resolve("logrotate.out"))).isZero();
    }

    private List<String> readUpToLastLine(Log log, LocalJob running) throws InterruptedException {
        var read = new ArrayList<String>();
        while (read.isEmpty() || !read.getLast().equals(line(written - 1))) {
            assertThat(running.failure()).isEmpty();
            Stream.ofNullable(log.ofJob.poll(1, TimeUnit.SECONDS)).forEach(read::add);
        }
        return read;
    }

    /**
     * Lets the readers catch up, and checks their lines and warnings.
     *
     * @param wasConcurrent whether lines may have been written between a copy and the truncation
     */
    private void checkReaders(boolean wasConcurrent) throws IOException {
        // Without creation times, a new log with the inode of the old one looks truncated.
        boolean hasCreationTimes = RotationTest.hasCreationTimes(folder);
        for (var log : logs) {
            log.steady.read();
            log.restarting.readRestarting();
            log.rare.read();
            Map.of("steady", log.steady, "restarting", log.restarting, "rare", log.rare)
                    .forEach((name, run) -> {
                        var what = log.mode + ", " + name;
                        checkLines(what, run.lines, wasConcurrent && log.truncates());
                        if (log.truncates() || !hasCreationTimes) {
                            softly.assertThat(run.warnings)
                                    .as(what)
                                    .allMatch(found -> found.is(OperatorProblem.INPUT_FILE_TRUNCATED));
                        }
                        if (log.truncates() || hasCreationTimes) {
                            softly.assertThat(run.warnings.isEmpty())
                                    .as("%s: %s", what, run.warnings)
                                    .isEqualTo(!log.truncates());
                        }
                    });
        }
    }

    private void checkLines(String what, List<String> read, boolean mayHaveGaps) {
        var all = IntStream.range(0, written).mapToObj(LogrotateTest::line).toList();
        if (mayHaveGaps) {
            softly.assertThat(all).as(what).containsSubsequence(read);
            softly.assertThat(read).as(what).endsWith(all.getLast()).hasSizeGreaterThan(written / 2);
        } else {
            softly.assertThat(read).as(what).isEqualTo(all);
        }
    }
}
