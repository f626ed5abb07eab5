package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.ServiceFactory;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.raft.core.Timing;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.control.ControlSettings;
import dev.gyre.stream.control.Request;
import dev.gyre.stream.io.Sinks;
import dev.gyre.stream.node.Deployment;
import dev.gyre.stream.node.JobMessage;
import dev.gyre.stream.node.JobNode;
import dev.gyre.stream.node.JobNodeSettings;
import dev.gyre.stream.snapshot.MemorySnapshots;
import dev.gyre.stream.snapshot.SnapshotStores;
import dev.gyre.stream.transport.TransportMode;
import dev.gyre.testsupport.EveryCommit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests decisions that are made while workers are still reading their snapshot. */
class SlowRestoreTest {
    private static final Duration RESTORE = Duration.ofMillis(200);

    private final List<String> partitions = new ArrayList<>(List.of("a"));
    private final List<String> read = new ArrayList<>();
    private final MemorySnapshots snapshots = new MemorySnapshots();
    private Consumer<Runnable> later = Runnable::run;
    private int completions;

    /** A source in which each partition has one record, its name. */
    private final class Names implements Source<String> {
        @Override
        public List<String> partitions() {
            return List.copyOf(partitions);
        }

        @Override
        public Partition<String> open(String name, Optional<Object> position) {
            return new Partition<>() {
                private boolean isRead = position.isPresent();

                @Override
                public Polled poll(Output<String> out, int max) {
                    if (!isRead) {
                        out.emit(name);
                    }
                    isRead = true;
                    return Polled.FINISHED;
                }

                @Override
                public Object position() {
                    return 1L;
                }
            };
        }
    }

    @Test
    @EveryCommit
    void aPartitionThatIsFoundMeanwhileIsRead() {
        var job =
                Job.named("names", 64, flow -> flow.source("names", new Names()).sink("read", Sinks.collecting(read)));
        ServiceFactory<JobMessage, JobNode.Signal> factory = node -> new JobNode(
                node,
                new JobNodeSettings(
                        job.plan(),
                        job.types(),
                        new ControlSettings(
                                2,
                                Duration.ofSeconds(5),
                                Duration.ofSeconds(1),
                                Optional.empty(),
                                Duration.ofSeconds(60),
                                Duration.ofSeconds(60),
                                Duration.ofSeconds(1),
                                3),
                        Timing.defaults(),
                        true,
                        1,
                        SnapshotStores.of(snapshots.store(task -> later.accept(task))),
                        () -> {},
                        new JobNodeSettings.Watcher() {
                            @Override
                            public void stopped(boolean isComplete) {
                                completions++;
                            }
                        },
                        new TransportMode.Direct(),
                        JobNodeSettings.PORTION_BYTES,
                        Deployment.CLUSTER,
                        JobNodeSettings.RESTARTS));
        Simulation.of(JobMessage.class, factory)
                .encodeMessages(false) // frames may be passed by reference
                .nodes(2)
                .latency(Latency.constant(Duration.ofMillis(1)))
                .faults(FaultPlan.NONE)
                .chaos(Duration.ofSeconds(10))
                .run(1, run -> {
                    later = task -> run.after(RESTORE, task);
                    run.after(Duration.ofSeconds(5), () -> {
                        assertThat(read).containsExactly("a");
                        partitions.addAll(List.of("b", "c")); // one for each worker
                        var resume = new JobMessage.Asked(new Request.Resume("r"));
                        run.client().call("n0", resume, Duration.ofSeconds(5));
                    });
                });
        assertThat(read).containsExactlyInAnyOrder("a", "b", "c");
        assertThat(completions).as("at each node, twice").isEqualTo(4);
    }
}
