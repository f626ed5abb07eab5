package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.ServiceFactory;
import dev.gyre.core.simulation.FaultKind;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.raft.core.Timing;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.control.ControlSettings;
import dev.gyre.stream.io.FileSink;
import dev.gyre.stream.io.Sources;
import dev.gyre.stream.node.JobMessage;
import dev.gyre.stream.node.JobNode;
import dev.gyre.stream.node.JobSettings;
import dev.gyre.stream.snapshot.MemorySnapshots;
import dev.gyre.stream.snapshot.SnapshotStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests whole jobs that write with a {@link FileSink}. */
@Timeout(120)
class RollingJobTest {
    @TempDir
    private Path folder;

    /** An endless source of one number a second. */
    private static final class Ticks implements Source<Long> {
        @Override
        public List<String> partitions() {
            return List.of("ticks");
        }

        @Override
        public Partition<Long> open(String name, Optional<Object> position) {
            return new Partition<>() {
                private long next = (Long) position.orElse(0L);

                @Override
                public Polled poll(Output<Long> out, int max) {
                    out.emit(next++);
                    return Polled.later(Duration.ofSeconds(1));
                }

                @Override
                public Object position() {
                    return next;
                }
            };
        }
    }

    private List<Path> parts() throws IOException {
        try (var files = Files.list(folder)) {
            return files.filter(file -> !file.getFileName().toString().startsWith("."))
                    .sorted()
                    .toList();
        }
    }

    private List<Long> numbers() throws IOException {
        var all = new ArrayList<Long>();
        for (var part : parts()) {
            Files.readAllLines(part).forEach(line -> all.add(Long.valueOf(line)));
        }
        return all;
    }

    @Test
    void hourWithASnapshotEachSecondLeavesAFileForEachTenMinutes() throws IOException {
        var sink = FileSink.<Long>lines(folder).rollAfter(Duration.ofMinutes(10));
        var job = Job.named("hour", flow -> flow.source("ticks", new Ticks()).sink("out", sink));
        var second = Duration.ofSeconds(1);
        var minute = Duration.ofMinutes(1);
        var control = new ControlSettings(1, minute, minute, Optional.of(second), minute, minute, second, 3);
        var timing = Timing.of(Duration.ofSeconds(6), Duration.ofSeconds(9), Duration.ofSeconds(2));
        var stores = SnapshotStores.of(new MemorySnapshots().store(Runnable::run));
        var snapshots = new AtomicLong();
        var watcher = new JobSettings.Watcher() {
            @Override
            public void snapshotCommitted(long snapshot) {
                snapshots.set(snapshot);
            }
        };
        ServiceFactory<JobMessage, JobNode.Signal> factory = node -> new JobNode(
                node, new JobSettings(job.plan(), job.types(), control, timing, false, 1, stores, () -> {}, watcher));
        var length = Duration.ofMinutes(61);
        Simulation.of(JobMessage.class, factory)
                .nodes(1)
                .faults(EnumSet.noneOf(FaultKind.class))
                .chaos(length)
                .run(1, run -> run.after(length, () -> {}));

        assertThat(snapshots.get()).isGreaterThan(3_000);
        assertThat(parts()).hasSize(6);
        var numbers = numbers();
        assertThat(numbers)
                .hasSizeGreaterThan(3_500)
                .isEqualTo(LongStream.range(0, numbers.size()).boxed().toList());
    }

    @Test
    void endOfTheInputPublishesTheOpenFiles() throws IOException, InterruptedException {
        var job = Job.named(
                "bounded",
                flow -> flow.source("numbers", Sources.range(0, 100, 2))
                        .distribute()
                        .sink("out", FileSink.<Long>lines(folder)));
        try (var running = LocalJob.start(job, LocalJob.Settings.workers(2))) {
            running.await();
        }
        assertThat(numbers())
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.range(0, 100).boxed().toList());
    }
}
