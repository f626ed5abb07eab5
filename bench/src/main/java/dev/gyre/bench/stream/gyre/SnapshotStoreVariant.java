package dev.gyre.bench.stream.gyre;

import dev.gyre.bench.Scratch;
import dev.gyre.bench.stream.StreamContender;
import dev.gyre.bench.stream.Workload;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.host.LocalHost;
import dev.gyre.core.host.LocalSender;
import dev.gyre.core.host.LocalSettings;
import dev.gyre.raft.core.Timing;
import dev.gyre.stream.control.ControlSettings;
import dev.gyre.stream.node.Deployment;
import dev.gyre.stream.node.JobMessage;
import dev.gyre.stream.node.JobNode;
import dev.gyre.stream.node.JobNodeSettings;
import dev.gyre.stream.snapshot.MemorySnapshots;
import dev.gyre.stream.snapshot.ReplicatedSnapshots;
import dev.gyre.stream.snapshot.SnapshotStores;
import dev.gyre.stream.transport.TransportMode;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** The contenders that run Gyre's dataflow on a three-node cluster, to compare the cost of snapshot stores. */
public enum SnapshotStoreVariant {
    /** In the memory of the process, once. */
    IN_MEMORY("", "snapshots in the memory of the process"),
    /** In a Raft group whose log is in memory. */
    ON_RAFT("-raft", "replicated snapshots, logs in memory"),
    /** In a Raft group whose log is on a disk. */
    ON_DISK("-disk", "replicated snapshots and decisions in logs in the folder for temporary files");

    /** What is compared with, which keeps snapshots in the memory of the process. */
    public static final String NAME = "three";

    private static final int NODES = 3;

    /** They share two processors: who has none for a while still leads. */
    private static final Timing TIMING =
            Timing.of(Duration.ofSeconds(1), Duration.ofSeconds(2), Duration.ofMillis(200));

    private final String ending;
    private final String title;

    SnapshotStoreVariant(String ending, String title) {
        this.ending = ending;
        this.title = title;
    }

    /** As a contender. */
    public StreamContender contender() {
        return new StreamContender(
                NAME + ending, "three nodes of a LocalHost, three workers, " + title, this::gap, this::run);
    }

    private Optional<String> gap(Workload workload) {
        return switch (workload) {
            case SUM -> this == IN_MEMORY ? Optional.empty() : Optional.of("as " + NAME + ": no snapshots");
            case SUM_WITH_SNAPSHOTS -> Optional.empty();
            default -> Optional.of("says nothing of where snapshots are kept");
        };
    }

    private void run(Workload workload) throws InterruptedException, IOException {
        if (this != ON_DISK) {
            run(workload, LocalSettings.defaults());
            return;
        }
        try (var scratch = new Scratch()) {
            run(workload, LocalSettings.defaults().dataIn(scratch.dir()));
        }
    }

    private void run(Workload workload, LocalSettings local) throws InterruptedException {
        var job = LocalJobContenders.job(workload);
        var control = control(workload);
        var memory = new MemorySnapshots();
        var ends = new LinkedBlockingQueue<Optional<RuntimeException>>();
        try (var host = LocalHost.of(NODES, local)) {
            host.onFailure(failure -> ends.add(Optional.of(new IllegalStateException("a node ended: " + failure))));
            for (var id : host.nodeIds()) {
                var loop = new Loop(id, host.sender(id, JobMessage.class), new ConcurrentLinkedQueue<>());
                var stores = this == IN_MEMORY
                        ? SnapshotStores.of(memory.store(loop::run))
                        : ReplicatedSnapshots.stores(ReplicatedSnapshots.Settings.defaults());
                var settings = new JobNodeSettings(
                        job.plan(),
                        job.types(),
                        control,
                        TIMING,
                        this == ON_DISK,
                        NODES,
                        stores,
                        loop::runAll,
                        new Watching(ends),
                        new TransportMode.Direct(),
                        JobNodeSettings.PORTION_BYTES,
                        Deployment.CLUSTER,
                        JobNodeSettings.RESTARTS);
                ServiceFactory<JobMessage, JobNode.Signal> factory = node -> new JobNode(node, settings);
                host.start(id, JobMessage.class, factory);
            }
            for (int ended = 0; ended < NODES; ended++) {
                ends.take().ifPresent(failure -> {
                    throw failure;
                });
            }
        }
    }

    private static ControlSettings control(Workload workload) {
        return new ControlSettings(
                NODES,
                Duration.ofSeconds(30),
                Duration.ofSeconds(1),
                workload.hasSnapshots()
                        ? Optional.of(Duration.ofMillis(Workload.SNAPSHOT_INTERVAL_MILLIS))
                        : Optional.empty(),
                Duration.ofSeconds(60),
                Duration.ofSeconds(60),
                Duration.ofSeconds(1),
                3);
    }

    /** Tells of each node that the job is complete there, and of whatever fails. */
    private record Watching(BlockingQueue<Optional<RuntimeException>> ends) implements JobNodeSettings.Watcher {
        @Override
        public void stopped(boolean isComplete) {
            ends.add(Optional.empty());
        }

        @Override
        public void failed(RuntimeException failure) {
            ends.add(Optional.of(failure));
        }
    }

    /** Brings back what is done elsewhere to a node's thread. */
    private record Loop(String node, LocalSender<JobMessage> sender, ConcurrentLinkedQueue<Runnable> done) {
        void run(Runnable action) {
            done.add(action);
            sender.send(node, new JobMessage.Woken());
        }

        void runAll() {
            for (var action = done.poll(); action != null; action = done.poll()) {
                action.run();
            }
        }
    }
}
