package dev.gyre.flink;

import static dev.gyre.flink.LargeStateJob.FIRST_SMALL_ROUND;
import static dev.gyre.flink.LargeStateJob.ITEM_BYTES;
import static dev.gyre.flink.LargeStateJob.LAST_ROUND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.gyre.flink.LargeStateJob.Command;
import dev.gyre.testsupport.Effort;
import dev.gyre.testsupport.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.flink.api.common.JobID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Moves a job with large state from a local job to a Flink cluster of separate processes. At full effort, the state has 2 GB. A
 * failed run keeps the logs.
 */
@Slow
class FlinkProcessesTest {
    private static final int MEGABYTES = Effort.scale(24, 2048);
    private static final long STATE_BYTES = (long) MEGABYTES << 20;
    private static final Duration PATIENCE = Duration.ofSeconds(120 + MEGABYTES);

    /** A small run is over before the optimizing compiler has paid off. */
    private static final List<String> JVM_OPTIONS = MEGABYTES < 256 ? List.of("-XX:TieredStopAtLevel=1") : List.of();

    private static final int KILLED_BY_SIGKILL = 128 + 9;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private final long startNanos = System.nanoTime();

    @Test
    void outputIsExactAfterAMoveKilledProcessesAndRescaling() throws Exception {
        var job = new LargeStateJob(folder.toString(), Math.toIntExact(STATE_BYTES / ITEM_BYTES));
        var run = job.arguments(Command.RUN);
        var smallCheckpoints = new ArrayList<Long>();
        try (var flink = new FlinkProcesses(folder.resolve("flink"), PATIENCE, JVM_OPTIONS)) {
            flink.startTaskManager();
            flink.startTaskManager();
            var jar = JobJar.write(LargeStateJob.class, folder.resolve("job.jar"));
            saveLocally(job);
            flink.awaitFreeSlots();
            flink.awaitEnd(flink.run(jar, 2, Optional.empty(), job.arguments(Command.CONVERT)));
            report("converted");

            flink.awaitFreeSlots();
            var moved = flink.run(jar, 2, Optional.of(job.converted()), run);
            read(flink, moved, job, 1);
            long whole = flink.checkpoint(moved);
            report("the first checkpoint has written " + whole + " bytes");
            assertThat(whole).as("the bytes of the first checkpoint").isGreaterThan(STATE_BYTES);
            assertThat(flink.failures(moved)).isZero();

            // Each kill loses a round that no checkpoint has.
            read(flink, moved, job, 2);
            job.forgetRead(2);
            assertThat(flink.killTaskManager()).isEqualTo(KILLED_BY_SIGKILL);
            flink.startTaskManager();
            flink.awaitRunning(moved, () -> job.hasRead(2));
            flink.checkpoint(moved);
            report("recovered from a killed task manager");

            read(flink, moved, job, 3);
            assertThat(flink.replaceJobManager()).isEqualTo(KILLED_BY_SIGKILL);
            flink.awaitFreeSlots();
            var resubmitted = flink.run(jar, 2, Optional.of(flink.retainedCheckpoint(moved)), run);
            read(flink, resubmitted, job, 4);
            assertThat(flink.failures(resubmitted)).isZero();
            report("recovered from a killed job manager");

            var rescaled = flink.run(jar, 3, Optional.of(flink.stop(resubmitted)), run);
            flink.awaitRunning(rescaled, () -> true);
            flink.checkpoint(rescaled); // the first after a savepoint is not incremental
            report("rescaled");
            awaitCompactions(flink, rescaled);
            for (int round = FIRST_SMALL_ROUND; round < LAST_ROUND; round++) {
                read(flink, rescaled, job, round);
                long bytes = flink.checkpoint(rescaled);
                report("a change of " + changedBytes(job, round) + " bytes has written " + bytes);
                assertThat(bytes).isGreaterThan(changedBytes(job, round));
                smallCheckpoints.add(bytes);
            }
            job.open(LAST_ROUND);
            flink.awaitEnd(rescaled);
            assertThat(flink.failures(rescaled)).isZero();
            report("ended");
        }

        LargeStateOutput.assertExact(job);
        // Any one checkpoint may also upload the files of a compaction.
        assertThat(Collections.min(smallCheckpoints))
                .as("the least of %s bytes that checkpoints have written after small changes", smallCheckpoints)
                .isLessThan(STATE_BYTES / 20);
    }

    /** Takes checkpoints until RocksDB has stopped rewriting the files that the change of parallelism has left. */
    private void awaitCompactions(FlinkProcesses flink, JobID idle) {
        await("the end of compactions")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(10L * MEGABYTES))
                .until(
                        () -> {
                            long bytes = flink.checkpoint(idle);
                            report("no change has written " + bytes);
                            return bytes;
                        },
                        bytes -> bytes < STATE_BYTES / 20);
    }

    private void saveLocally(LargeStateJob job) throws Exception {
        var arguments = new ArrayList<>(JVM_OPTIONS);
        arguments.addAll(List.of("-Xmx384m", "-XX:+UseSerialGC", "-Djava.io.tmpdir=" + folder));
        arguments.add(LargeStateJob.class.getName());
        arguments.addAll(job.arguments(Command.SAVE));
        var log = folder.resolve("local.log");
        try (var local = new Jvm(log, ClassPaths.withGyresRocksDb(), arguments)) {
            boolean hasEnded = local.process().waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            assertThat(hasEnded && local.process().exitValue() == 0)
                    .withFailMessage("the local job has not taken its savepoint:%n%s", Files.readString(log))
                    .isTrue();
        }
        report("saved");
    }

    private static void read(FlinkProcesses flink, JobID running, LargeStateJob job, int round) {
        job.open(round);
        flink.awaitRunning(running, () -> job.hasRead(round));
    }

    private static long changedBytes(LargeStateJob job, int round) {
        return ITEM_BYTES
                * IntStream.range(0, job.items())
                        .filter(item -> LargeStateJob.isChanged(round, item))
                        .count();
    }

    private void report(String step) {
        System.out.println(Duration.ofNanos(System.nanoTime() - startNanos).toSeconds() + " s: " + step);
    }
}
