package dev.gyre.flink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.io.Sinks;
import dev.gyre.stream.io.TextFiles;
import dev.gyre.testsupport.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.flink.api.common.RuntimeExecutionMode;
import org.apache.flink.configuration.Configuration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares jobs on a Flink cluster in this JVM with the same jobs on {@link LocalJob}. */
@Slow
class FlinkJobsTest {
    private static final int PARALLELISM = 3;

    private static FlinkCluster flink;

    @TempDir
    private static Path results;

    @TempDir
    private Path folder;

    static Stream<Lines> samples() {
        return Stream.<Lines[]>of(Sample.values(), NexmarkQuery.values(), new Lines[] {new TableSample()})
                .flatMap(Stream::of);
    }

    /** Runs all samples in one Flink dataflow, so that a task manager has to be killed only once. */
    @BeforeAll
    static void runAllWhileATaskManagerDiesBetweenCheckpoints() throws Exception {
        flink = new FlinkCluster();
        var environment = FlinkCluster.environment(PARALLELISM);
        samples().forEach(sample -> {
            var out = results.resolve(sample.name()).toString();
            FlinkJobs.add(() -> sample.job(sample.name(), out), environment);
        });

        openTo(40);
        var job = flink.start(environment.getStreamGraph());
        awaitGates();
        flink.checkpoint(job);
        openTo(70);
        awaitGates();
        flink.kill();
        openTo(100);
        flink.awaitEnd(job);
    }

    private static void openTo(int percent) {
        samples().forEach(sample -> Gate.of(sample.name()).openTo(percent));
    }

    private static void awaitGates() {
        FlinkCluster.until(() -> samples()
                .allMatch(sample ->
                        Gate.of(sample.name()).isReached(GatedSource.PARTITIONS * sample.sources(), GatedSource.FEW)));
    }

    @AfterAll
    static void stop() {
        flink.close();
    }

    /** Returns the lines that a transactional sink has committed, sorted. */
    static List<String> lines(Path out) throws IOException {
        var lines = new ArrayList<String>();
        try (var files = Files.list(out)) {
            for (var file : files.filter(each -> !each.getFileName().toString().startsWith("."))
                    .toList()) {
                lines.addAll(Files.readAllLines(file));
            }
        }
        lines.sort(null);
        return lines;
    }

    private List<String> locally(Lines sample) throws Exception {
        var out = folder.resolve("local");
        try (var job = LocalJob.start(sample.job("open", out.toString()), JobSettings.workers(2))) {
            job.await();
        }
        return lines(out);
    }

    @ParameterizedTest
    @MethodSource("samples")
    void givesTheSameOnFlink(Lines sample) throws Exception {
        assertThat(lines(results.resolve(sample.name()))).isNotEmpty().isEqualTo(locally(sample));
    }

    @Test
    void showsAllAtTheEndWithoutCheckpoints() throws Exception {
        var out = folder.resolve("flink").toString();
        var environment = FlinkCluster.environment(1);
        environment.getCheckpointConfig().disableCheckpointing();
        FlinkJobs.add(() -> Sample.WORDS.job("open", out), environment);

        flink.awaitEnd(flink.start(environment.getStreamGraph()));

        assertThat(lines(Path.of(out))).isEqualTo(locally(Sample.WORDS));
    }

    @Test
    void endsWhenASinkShowsAllThatItShowsInTheBackground() throws Exception {
        var environment = FlinkCluster.environment(1);
        FlinkJobs.add(
                () -> Job.named(
                        "slow",
                        flow -> flow.source("numbers", new GatedSource<>("open", "numbers", number -> number))
                                .sink("slow", new SlowSink())),
                environment);

        flink.awaitEnd(flink.start(environment.getStreamGraph()));

        assertThat(SlowSink.SHOWN).hasSize(GatedSource.PARTITIONS * GatedSource.FEW);
    }

    @Test
    void refusesADefinitionThatCannotTravel() {
        var path = folder; // is none of Java's serializable classes

        assertThatThrownBy(() -> FlinkJobs.add(
                        () -> Job.named(
                                "copy",
                                flow -> flow.source("lines", TextFiles.in(path)).sink("lines", Sinks.stdout())),
                        FlinkCluster.environment(1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("Path")
                .hasMessageContaining("strings and numbers");
    }

    @Test
    void refusesAnEnvironmentThatSplitsSources() {
        var environment = FlinkCluster.environment(1).disableOperatorChaining();

        assertThatThrownBy(() -> FlinkJobs.add(() -> Sample.WORDS.job("open", "out"), environment))
                .hasMessageContaining("job \"WORDS\" cannot run on Flink")
                .hasMessageContaining("chaining");
    }

    @Test
    void refusesBatchMode() {
        var environment = FlinkCluster.environment(1).setRuntimeMode(RuntimeExecutionMode.BATCH);

        assertThatThrownBy(() -> FlinkJobs.add(() -> Sample.WORDS.job("open", "out"), environment))
                .hasMessageContainingAll("cannot run on Flink", "Use streaming mode");
    }

    @Test
    void refusesACacheSizeThatIsNoSize() {
        var environment = FlinkCluster.environment(1);
        environment.configure(Configuration.fromMap(Map.of("gyre.state.cache-size", "banana")));

        assertThatThrownBy(() -> FlinkJobs.add(() -> Sample.WORDS.job("open", "out"), environment))
                .hasMessageContainingAll("cannot run on Flink", "gyre.state.cache-size", "such as 256m");
    }

    @Test
    void cacheBeyondTheHeapFailsTheJob() {
        var environment = FlinkCluster.environment(1);
        environment.configure(
                Configuration.fromMap(Map.of("state.backend.type", "rocksdb", "gyre.state.cache-size", "100t")));
        FlinkJobs.add(() -> Sample.WORDS.job("open", "out"), environment);

        assertThatThrownBy(() -> flink.awaitEnd(flink.start(environment.getStreamGraph())))
                .hasStackTraceContaining("only half of this task manager's heap");
    }

    @Test
    void refusesMoreSubtasksThanKeyGroups() {
        assertThatThrownBy(() -> FlinkJobs.add(
                        () -> Job.named(
                                "small",
                                2,
                                flow -> flow.source("lines", new GatedSource<>("open", "lines", number -> number))
                                        .discard()),
                        FlinkCluster.environment(4)))
                .hasMessageContaining("parallelism 4")
                .hasMessageContaining("2 key groups");
    }
}
