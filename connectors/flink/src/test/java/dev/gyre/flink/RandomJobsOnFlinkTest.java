package dev.gyre.flink;

import dev.gyre.stream.model.RandomJobs;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.nio.file.Path;
import java.util.Random;
import java.util.SplittableRandom;
import org.apache.flink.api.common.JobID;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The random graphs of the model test in {@code stream}, on Flink. Each job restarts from a checkpoint, and then continues from a
 * savepoint with another parallelism. Four consecutive seeds have all changes between the heap and the disk.
 */
@Slow
class RandomJobsOnFlinkTest {
    private static FlinkCluster flink;

    @TempDir
    private Path folder;

    @BeforeAll
    static void start() throws Exception {
        flink = new FlinkCluster();
    }

    @AfterAll
    static void stop() {
        flink.close();
    }

    @Test
    @Sweep
    void everyOperatorEmitsWhatAPlainComputationGives() {
        Seeds.of(4, 60).forEach(seed -> {
            var random = new Random(new SplittableRandom(seed).nextLong());
            var first = backend(seed % 2 != 0, random);
            var second = backend(seed / 2 % 2 == 0, random);
            var drawn = RandomJobs.draw(seed);
            try (var run = new ModelRun(drawn)) {
                complete(run, first, second, random);
                drawn.check(run::output);
            } catch (AssertionError e) {
                throw new AssertionError(e.getMessage() + "\nfrom " + first + " to " + second + " in " + drawn, e);
            }
        });
    }

    private static Backend backend(boolean isOnDisk, Random random) {
        return !isOnDisk ? Backend.HEAP : random.nextInt(3) == 0 ? Backend.DISK : Backend.UNCACHED_DISK;
    }

    private void complete(ModelRun run, Backend first, Backend second, Random random) throws Exception {
        var job = start(run, first, random, SavepointRestoreSettings.none());
        try {
            readTo(10 + random.nextInt(30), run, job);
            flink.checkpoint(job);
            readTo(40 + random.nextInt(20), run, job);
            run.failOnce();
            flink.awaitRestart(job);
            readTo(60 + random.nextInt(30), run, job);
            // Only the backend that has written a native savepoint can read it.
            boolean isNative = random.nextBoolean() && (first == Backend.HEAP) == (second == Backend.HEAP);
            var format = isNative ? SavepointFormatType.NATIVE : SavepointFormatType.CANONICAL;
            var savepoint = flink.cluster()
                    .stopWithSavepoint(job, folder.toUri().toString(), false, format)
                    .get();
            flink.awaitEnd(job);

            job = start(run, second, random, SavepointRestoreSettings.forPath(savepoint));
            flink.awaitRunning(job);
            run.openTo(100);
            flink.awaitEnd(job);
        } finally {
            flink.cancel(job);
        }
    }

    private JobID start(ModelRun run, Backend backend, Random random, SavepointRestoreSettings state) throws Exception {
        var environment = backend.environment(1 + random.nextInt(ModelRun.MAX_PARALLELISM), folder);
        FlinkJobs.add(run.definition(), environment);
        var graph = environment.getStreamGraph();
        graph.setSavepointRestoreSettings(state);
        return flink.start(graph);
    }

    private static void readTo(int percent, ModelRun run, JobID job) {
        flink.awaitRunning(job);
        run.openTo(percent);
        FlinkCluster.until(run::isCaughtUp);
    }
}
