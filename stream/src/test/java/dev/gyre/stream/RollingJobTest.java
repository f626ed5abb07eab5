package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.ServiceFactory;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.raft.RaftGroups;
import dev.gyre.raft.core.Timing;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.control.ControlSettings;
import dev.gyre.stream.control.Request;
import dev.gyre.stream.io.FileSink;
import dev.gyre.stream.io.Sources;
import dev.gyre.stream.io.TextFiles;
import dev.gyre.stream.io.UnsyncedFiles;
import dev.gyre.stream.node.Deployment;
import dev.gyre.stream.node.JobControl;
import dev.gyre.stream.node.JobMessage;
import dev.gyre.stream.node.JobNode;
import dev.gyre.stream.node.JobNodeSettings;
import dev.gyre.stream.snapshot.MemorySnapshots;
import dev.gyre.stream.snapshot.SnapshotStores;
import dev.gyre.stream.transport.TransportMode;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests whole jobs that write with a {@link FileSink}. */
class RollingJobTest {
    private static final Ticks ENDLESS = new Ticks(3, Long.MAX_VALUE, Duration.ofMillis(50));
    private static final Ticks PACED = new Ticks(3, 1_500, Duration.ofMillis(20));

    @TempDir
    private Path folder;

    /** The numbers below {@code count}, with a pause after each one in a partition. */
    private record Ticks(int partitionCount, long count, Duration pause) implements Source<Long> {
        @Override
        public List<String> partitions() {
            return IntStream.range(0, partitionCount)
                    .mapToObj(Integer::toString)
                    .toList();
        }

        @Override
        public Partition<Long> open(String name, Optional<Object> position) {
            return new Partition<>() {
                private long next = (Long) position.orElse(Long.valueOf(name));

                @Override
                public Polled poll(Output<Long> out, int max) {
                    if (next >= count) {
                        return Polled.FINISHED;
                    }
                    out.emit(next);
                    next += partitionCount;
                    return Polled.later(pause);
                }

                @Override
                public Object position() {
                    return next;
                }
            };
        }
    }

    private static Job copying(Ticks ticks, Sink<? super Long> sink) {
        return Job.named(
                "copy", 8, flow -> flow.source("ticks", ticks).distribute().sink("out", sink));
    }

    private static List<Long> range(long count) {
        return LongStream.range(0, count).boxed().toList();
    }

    private static List<Path> parts(Path folder) throws IOException {
        try (var files = Files.list(folder)) {
            return files.filter(file -> file.getFileName().toString().startsWith("part-"))
                    .sorted()
                    .toList();
        }
    }

    /** Returns the visible numbers, in ascending order. */
    private static List<Long> numbers(Path... folders) throws IOException {
        var all = new ArrayList<Long>();
        for (var folder : folders) {
            for (var part : parts(folder)) {
                Files.readAllLines(part).forEach(line -> all.add(Long.valueOf(line)));
            }
        }
        return all.stream().sorted().toList();
    }

    @Test
    @Slow
    void hourWithASnapshotEachSecondLeavesAFileForEachTenMinutes() throws IOException {
        var sink = UnsyncedFiles.<Long>lines(folder).rollAfter(Duration.ofMinutes(10));
        var second = Duration.ofSeconds(1);
        var job = Job.named(
                "hour",
                2,
                flow -> flow.source("ticks", new Ticks(1, Long.MAX_VALUE, second))
                        .sink("out", sink));
        var minute = Duration.ofMinutes(1);
        var control = new ControlSettings(1, minute, minute, Optional.of(second), minute, minute, second, 3);
        var timing = Timing.of(Duration.ofSeconds(6), Duration.ofSeconds(9), Duration.ofSeconds(2));
        var stores = SnapshotStores.of(new MemorySnapshots().store(Runnable::run));
        var snapshots = new AtomicLong();
        var watcher = new JobNodeSettings.Watcher() {
            @Override
            public void snapshotCommitted(long snapshot) {
                snapshots.set(snapshot);
            }
        };
        ServiceFactory<JobMessage, JobNode.Signal> factory = node -> new JobNode(
                node,
                new JobNodeSettings(
                        job.plan(),
                        job.types(),
                        control,
                        timing,
                        false,
                        1,
                        stores,
                        () -> {},
                        watcher,
                        new TransportMode.Direct(),
                        JobNodeSettings.PORTION_BYTES,
                        Deployment.CLUSTER,
                        JobNodeSettings.RESTARTS));
        var length = Duration.ofMinutes(61);
        Simulation.of(JobMessage.class, factory)
                .encodeMessages(false) // frames may be passed by reference
                .nodes(1)
                .faults(FaultPlan.NONE)
                .chaos(length)
                .run(1, run -> run.after(length, () -> {}));

        assertThat(snapshots.get()).isGreaterThan(3_000);
        assertThat(parts(folder)).hasSize(6);
        var numbers = numbers(folder);
        assertThat(numbers).hasSizeGreaterThan(3_500).isEqualTo(range(numbers.size()));
    }

    @Test
    @Timeout(120)
    void endOfTheInputPublishesTheOpenFiles() throws IOException, InterruptedException {
        var job = Job.named(
                "bounded",
                flow -> flow.source("numbers", Sources.range(0, 100, 2))
                        .distribute()
                        .sink("out", FileSink.<Long>lines(folder)));
        try (var running = LocalJob.start(job, JobSettings.workers(2))) {
            running.await();
        }
        assertThat(numbers(folder)).isEqualTo(range(100));
    }

    @Test
    @EveryCommit
    void suspensionLeavesNoRecordHidden() {
        var job = copying(ENDLESS, FileSink.lines(folder));
        new ClusterScript(3, node -> job)
                .then(cluster -> {
                    assertThat(parts(folder)).isEmpty();
                    cluster.send(new JobMessage.Asked(new Request.Suspend("suspend")));
                })
                .then(cluster -> {
                    assertThat(cluster.status().phase()).isEqualTo("suspended");
                    assertThat(parts(folder)).hasSize(3);
                    assertThat(folder).isDirectoryNotContaining("glob:**.{pending,writing}");
                })
                .play();
    }

    @Test
    @EveryCommit
    void jobFromASavepointContinuesExactlyInAnotherFolder(@TempDir Path other) throws Exception {
        var savepoint = other.resolve("savepoint");
        var job = copying(ENDLESS, FileSink.lines(folder));
        new ClusterScript(3, node -> job)
                .then(cluster -> cluster.send(new JobMessage.JobSavepoint(savepoint.toString())))
                .then(cluster -> assertThat(parts(folder)).hasSize(3))
                .play();

        var rest = copying(new Ticks(3, 500, Duration.ofNanos(1)), FileSink.lines(other))
                .startingFrom(savepoint);
        new ClusterScript(2, node -> rest)
                .then(cluster -> assertThat(numbers(folder, other)).isEqualTo(range(500)))
                .play();
    }

    @Test
    @EveryCommit
    void folderOfAnotherRunIsRefusedAtEveryAttempt() throws IOException {
        var old = Files.writeString(folder.resolve("part-000000000099-00000"), "0\n");
        var job = copying(new Ticks(3, 10, Duration.ofMillis(1)), TextFiles.transactional(folder));
        ClusterScript.Step refusedAndResumed = cluster -> {
            assertThat(cluster.status().phase()).isEqualTo("suspended");
            assertThat(cluster.notices()).contains("\"out\"", old.getFileName().toString());
            assertThat(parts(folder)).containsExactly(old);
            cluster.send(new JobControl.ResumeJob());
        };
        new ClusterScript(3, node -> job)
                .then(refusedAndResumed)
                .then(refusedAndResumed)
                .then(cluster -> {
                    Files.delete(old);
                    cluster.send(new JobControl.ResumeJob());
                })
                .then(cluster -> assertThat(numbers(folder)).isEqualTo(range(10)))
                .play();
    }

    @Test
    @Sweep
    @EveryCommit
    void consumerGetsEachRecordOnceThroughKillsAndRescales() {
        Seeds.of(2, 20)
                .forEach(seed -> assertThat(consumeThroughFaults(folder.resolve("seed " + seed), seed))
                        .isEqualTo(range(PACED.count())));
    }

    /** Returns the sorted numbers of a consumer that removes each file, while nodes are killed, paused and cut off. */
    private static List<Long> consumeThroughFaults(Path folder, long seed) {
        var job = copying(
                PACED, UnsyncedFiles.<Long>lines(folder).rollAtBytes(400).rollAfter(Duration.ofSeconds(3)));
        var settings = JobSettings.workers(3).withSnapshotInterval(Duration.ofMillis(200));
        ServiceFactory<ClusterScript.Nothing, Void> factory = node -> {
            ClusterJob.embed(node, RaftGroups.embed(node), job, settings);
            return (event, network) -> {};
        };
        var consumed = new ArrayList<Long>();
        Simulation.of(ClusterScript.Nothing.class, factory)
                .latency(Latency.exponential(Duration.ofMillis(2)))
                .nemesis("pause", "partition")
                .chaos(Duration.ofSeconds(15))
                .settle(Duration.ofMinutes(1))
                .run(seed, run -> {
                    run.every(Duration.ofMillis(1_300), () -> {
                        var rescale = new Request.RescaleTo(
                                "at " + run.nowNanos(), 1 + run.random().nextInt(3));
                        run.client(JobMessage.class)
                                .call(run.anyNode(), new JobMessage.Asked(rescale), Duration.ofSeconds(5));
                    });
                    run.every(Duration.ofMillis(3_100), () -> {
                        var victim = run.anyNode();
                        run.inject(new Fault.Crash(victim));
                        run.after(
                                Duration.ofMillis(run.random().nextInt(500)),
                                () -> run.inject(new Fault.Restart(victim)));
                    });
                    consume(run, folder, consumed);
                });
        return consumed.stream().sorted().toList();
    }

    /** Removes the visible files at short intervals, and ends the run a while after the last record. */
    private static void consume(SimulationRun<?> run, Path folder, List<Long> consumed) {
        long before = consumed.size();
        try {
            consumed.addAll(numbers(Files.createDirectories(folder)));
            for (var part : parts(folder)) {
                Files.delete(part);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (before < PACED.count() && consumed.size() >= PACED.count()) {
            run.after(Duration.ofSeconds(2), run::finish);
        }
        run.after(Duration.ofMillis(100), () -> consume(run, folder, consumed));
    }
}
