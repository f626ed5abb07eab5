package dev.gyre.flink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.gyre.flink.LargeStateJob.Command;
import dev.gyre.testsupport.Effort;
import dev.gyre.testsupport.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.flink.util.ChildFirstClassLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Submits a jar to one session cluster again and again. */
@Slow
class FlinkMetaspaceTest {
    private static final int SUBMISSIONS = Effort.scale(4, 100);

    /** The submissions that load the classes of Flink itself. */
    private static final int WARM_UP = Math.max(1, SUBMISSIONS / 10);

    /** Less than the classes of a single job, which take about 10 MB in a task manager. */
    private static final long TOLERATED_BYTES = 3 << 20;

    /** Soft references are cleared at once. Otherwise they keep the classes of recent jobs until the metaspace is needed. */
    private static final List<String> JVM_OPTIONS = List.of("-XX:TieredStopAtLevel=1", "-XX:SoftRefLRUPolicyMSPerMB=0");

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    void submissionsLeaveTheMetaspaceOfATaskManagerFlat() throws Exception {
        var used = new TreeMap<Integer, Long>();
        try (var flink = new FlinkProcesses(folder.resolve("flink"), PATIENCE, JVM_OPTIONS)) {
            var taskManager = flink.startTaskManager();
            var jar = JobJar.write(LargeStateJob.class, folder.resolve("job.jar"));
            flink.awaitFreeSlots();
            for (int count = 1; count <= SUBMISSIONS; count++) {
                var job = new LargeStateJob(
                        Files.createDirectory(folder.resolve("job-" + count)).toString(), 100);
                IntStream.rangeClosed(1, LargeStateJob.LAST_ROUND).forEach(job::open);
                flink.awaitEnd(flink.run(jar, 2, Optional.empty(), job.arguments(Command.RUN)));
                LargeStateOutput.assertExact(job);
                flink.awaitFreeSlots();
                if (count == WARM_UP || count == SUBMISSIONS / 2 || count == SUBMISSIONS) {
                    // A slot is reported as free before its job's threads and class loader have been released.
                    await("the unloading of all jobs' classes")
                            .atMost(PATIENCE)
                            .until(
                                    () -> taskManager.reachableClassLoaders(ChildFirstClassLoader.class),
                                    Long.valueOf(0)::equals);
                    used.put(count, taskManager.metaspaceBytes());
                    System.out.println("metaspace after " + count + " submissions: task manager " + used.get(count)
                            + ", job manager " + flink.jobManager().metaspaceBytes());
                }
            }
        }

        assertThat(used.lastEntry().getValue() - used.firstEntry().getValue())
                .as("the growth of the metaspace, whose bytes by submissions are %s", used)
                .isLessThan(TOLERATED_BYTES);
    }
}
