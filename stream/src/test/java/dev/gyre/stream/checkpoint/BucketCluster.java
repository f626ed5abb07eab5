package dev.gyre.stream.checkpoint;

import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.raft.RaftGroups;
import dev.gyre.stream.ClusterJob;
import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.node.JobControl;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A simulated cluster of three nodes, which starts with empty disks and loses them when its run ends. */
final class BucketCluster {
    static final JobSettings SETTINGS = JobSettings.workers(3).withSnapshotInterval(Duration.ofMillis(200));

    private static final Duration STATUS_INTERVAL = Duration.ofMillis(500);

    private Job job;
    private @Nullable SimulationRun<Nothing> run;
    private JobControl.@Nullable JobStatusOk status;

    sealed interface Nothing {
        record None() implements Nothing {}
    }

    private BucketCluster(Job job) {
        this.job = job;
    }

    /** Runs a cluster on a thread of its own, so that a step of one cluster's script can run another. */
    static BucketCluster run(
            Job job, long seed, List<String> faults, Duration chaos, Duration settle, Consumer<BucketCluster> script) {
        var cluster = new BucketCluster(job);
        ServiceFactory<Nothing, Void> factory = node -> {
            ClusterJob.embed(node, RaftGroups.embed(node), cluster.job, SETTINGS);
            return (event, network) -> {};
        };
        var simulation = Simulation.of(Nothing.class, factory)
                .latency(Latency.exponential(Duration.ofMillis(2)))
                .nodes(3)
                .nemesis(faults.toArray(String[]::new))
                .chaos(chaos)
                .settle(settle);
        CompletableFuture.runAsync(
                        () -> simulation.run(seed, run -> {
                            cluster.run = run;
                            run.every(STATUS_INTERVAL, cluster::askForStatus);
                            script.accept(cluster);
                        }),
                        task -> new Thread(task).start())
                .join();
        return cluster;
    }

    SimulationRun<Nothing> simulation() {
        return Objects.requireNonNull(run);
    }

    private void askForStatus() {
        simulation()
                .client(JobControl.class)
                .call("n1", new JobControl.JobStatus(), STATUS_INTERVAL)
                .whenDone(outcome -> {
                    if (outcome instanceof Outcome.Ok<JobControl>(JobControl.JobStatusOk latest)) {
                        status = latest;
                    }
                });
    }

    void at(double seconds, Runnable step) {
        simulation().after(Duration.ofMillis((long) (seconds * 1000)), step);
    }

    /** Returns the latest status of one node. */
    JobControl.JobStatusOk status() {
        return Objects.requireNonNull(status);
    }

    long snapshot() {
        return Objects.requireNonNull(status().snapshot());
    }

    String notices() {
        return Objects.requireNonNull(status().findings()).stream()
                .map(Problem::toString)
                .collect(Collectors.joining("\n"));
    }

    /** Gives a program to the nodes that start from now on. */
    void install(Job next) {
        job = next;
    }

    void restart(String node) {
        simulation().inject(new Fault.Crash(node));
        simulation().inject(new Fault.Restart(node));
    }

    void restartAll(Job next) {
        install(next);
        simulation().nodeIds().forEach(this::restart);
    }
}
