package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.ServiceFactory;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.raft.RaftGroups;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.http.JobServer;
import dev.gyre.stream.io.Sinks;
import dev.gyre.stream.io.Sources;
import dev.gyre.testsupport.EveryCommit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the examples in the Javadoc of {@link LocalJob}, {@link ClusterJob} and {@link JobServer}, and in the manual.
 */
@Timeout(120)
@EveryCommit
class RunningJobsExamplesTest {
    private static final Map<Long, Long> ALL_COUNTED = Map.of(0L, 100L, 1L, 100L, 2L, 100L);

    @TempDir
    private Path folder = Path.of("");

    private final Map<Long, Long> counts = new ConcurrentHashMap<>();

    sealed interface Msg {
        record Unused() implements Msg {}
    }

    /** The numbers from 0 to 299, one per poll, with a pause after each. */
    private record SlowNumbers(Duration pause) implements Source<Long> {
        @Override
        public List<String> partitions() {
            return List.of("numbers");
        }

        @Override
        public Partition<Long> open(String name, Optional<Object> position) {
            return new Partition<>() {
                private long next = (Long) position.orElse(0L);

                @Override
                public Polled poll(Output<Long> out, int max) {
                    if (next == 300) {
                        return Polled.FINISHED;
                    }
                    out.emit(next++);
                    return Polled.later(pause);
                }

                @Override
                public Object position() {
                    return next;
                }
            };
        }
    }

    private Job counting(Source<Long> numbers) {
        return Job.named(
                "counts",
                flow -> flow.source("numbers", numbers)
                        .keyBy("remainder", number -> number % 3)
                        .fold("count", 0L, (count, number) -> count + 1)
                        .entries()
                        .sink("view", Sinks.forEach(entry -> counts.put(entry.key(), entry.value()))));
    }

    @Test
    void durableJobRunsToItsEnd() throws Exception {
        var job = counting(Sources.range(0, 300));

        var settings = JobSettings.workers(2).withMaxWorkers(4).withDataDir(folder);
        try (var running = LocalJob.start(job, settings)) {
            running.await();
        }

        assertThat(counts).isEqualTo(ALL_COUNTED);
        assertThat(folder.resolve("snapshots")).isNotEmptyDirectory();
    }

    @Test
    void runningJobIsRescaledAndReportsItsStatus() throws Exception {
        var job = counting(new SlowNumbers(Duration.ofSeconds(1)));
        try (var running = LocalJob.start(job, JobSettings.workers(2).withMaxWorkers(4))) {
            Answer answer = running.rescale(4).join();
            if (answer instanceof Answer.Refused refused) {
                System.err.println("not rescaled: " + refused.reason());
            }
            if (running.status().join() instanceof Answer.Standing status) {
                System.out.println(status.phase() + " on workers " + status.workers());
            }

            assertThat(answer).isInstanceOf(Answer.Done.class);
            assertThat(running.status().join()).isInstanceOfSatisfying(Answer.Standing.class, status -> {
                assertThat(status.phase()).isEqualTo(JobPhase.RUNNING);
                assertThat(status.workers()).containsExactly(0, 1, 2, 3);
            });
        }
    }

    @Test
    void jobStartsFromASavepoint() throws Exception {
        var savepoint = folder.resolve("savepoint");
        var endless = counting(new SlowNumbers(Duration.ofSeconds(1)));
        try (var running = LocalJob.start(endless, JobSettings.workers(2))) {
            running.savepoint(savepoint).join();
        }

        var job = counting(new SlowNumbers(Duration.ofNanos(1)));
        try (var copy = LocalJob.start(job, JobSettings.workers(4).withSavepoint(savepoint))) {
            copy.await();
        }

        assertThat(counts).isEqualTo(ALL_COUNTED);
    }

    @Test
    void exceptionNamesTheOperatorAndTheRecord() throws Exception {
        var job = Job.named(
                "parse",
                flow -> flow.source("lines", Sources.of("1", "two"))
                        .map(Long::parseLong)
                        .sink("numbers", Sinks.forEach(number -> {})));
        var problems = new ArrayList<String>();

        try (var running = LocalJob.start(job, JobSettings.workers(1).withRestarts(0))) {
            running.await();
        } catch (JobException e) {
            problems.add(e.operator() + " failed on " + e.record().orElse("no record"));
        }

        assertThat(problems).containsExactly("map failed on two");
    }

    @Test
    void servedJobRunsToItsEnd() throws Exception {
        var job = counting(Sources.range(0, 300));
        int port = 0;

        try (var running = LocalJob.start(job, JobSettings.workers(1).withMaxWorkers(4));
                var server = JobServer.start(running, port)) {
            System.out.println("job status at " + server.uri().resolve("/status"));
            running.awaitComplete();
        }

        assertThat(counts).isEqualTo(ALL_COUNTED);
    }

    @Test
    void simulatedClusterCountsCorrectlyDespiteACrash() {
        var job = counting(new SlowNumbers(Duration.ofMillis(20)));
        long seed = 1;

        ServiceFactory<Msg, Void> factory = node -> {
            ClusterJob.embed(node, RaftGroups.embed(node), job, JobSettings.workers(3));
            return (event, network) -> {};
        };
        Simulation.of(Msg.class, factory)
                .nodes(3)
                .nemesis("pause")
                .chaos(Duration.ofSeconds(10))
                .settle(Duration.ofSeconds(20))
                .run(seed, run -> {
                    run.after(Duration.ofSeconds(4), () -> run.inject(new Fault.Crash("n1")));
                    run.after(Duration.ofSeconds(6), () -> run.inject(new Fault.Restart("n1")));
                    run.check(() -> assertThat(counts).isEqualTo(Map.of(0L, 100L, 1L, 100L, 2L, 100L)));
                });
    }

    /** A process with nothing but a job. It is only compiled, because it would take over standard input. */
    static final class Main {
        private static final Job job = Job.named(
                "print", flow -> flow.source("numbers", Sources.range(0, 10)).sink("out", Sinks.stdout()));

        private Main() {}

        public static void main(String[] arguments) {
            ClusterJob.run(job, JobSettings.workers(3), arguments);
        }
    }
}
