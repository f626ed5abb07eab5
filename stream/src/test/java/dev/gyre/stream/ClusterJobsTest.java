package dev.gyre.stream;

import static dev.gyre.stream.WordFiles.counts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Scenario;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.raft.RaftGroups;
import dev.gyre.stream.node.JobControl;
import dev.gyre.testsupport.EveryCommit;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests, in the simulator, several jobs on the same nodes. */
@EveryCommit
class ClusterJobsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private WordFiles files;
    private Job orders;
    private Job refunds;

    @BeforeEach
    void writeInput(@TempDir Path folder) throws IOException {
        files = new WordFiles(folder);
        files.append("in", "a");
        orders = Job.named("orders", 8, flow -> files.count(flow, "trees", files.following("in"), "orders"));
        refunds = Job.named("refunds", 8, flow -> files.count(flow, "trees", files.following("in"), "refunds"));
    }

    private static void play(Consumer<NodeContext<?, ?>> jobs, Scenario<Machines.Command> scenario) {
        Simulation.<Machines.Command, Void>of(Machines.Command.class, node -> {
                    jobs.accept(node);
                    return (event, network) -> {};
                })
                .faults(FaultPlan.NONE)
                .chaos(Duration.ofSeconds(7))
                .settle(Duration.ZERO)
                .run(1, scenario);
    }

    private void embedBoth(NodeContext<?, ?> node) {
        var jobs = ClusterJobs.embed(node, RaftGroups.embed(node));
        jobs.add(orders, JobSettings.workers(3));
        jobs.add(refunds, JobSettings.workers(1));
    }

    @Test
    void eachJobRunsAndIsRescaledByItself() throws IOException {
        var replies = new ArrayList<Outcome<JobControl>>();
        play(this::embedBoth, run -> {
            var client = run.client(JobControl.class);
            run.after(
                    Duration.ofSeconds(3),
                    () -> client.call("n1", new JobControl.ToJob("refunds", new JobControl.Rescale(2)), SECOND));
            var names = List.of("orders", "refunds", "returns");
            for (int i = 0; i < names.size(); i++) {
                var request = new JobControl.ToJob(names.get(i), new JobControl.JobStatus());
                run.after(
                        Duration.ofSeconds(4 + i),
                        () -> client.call("n2", request, SECOND).whenDone(replies::add));
            }
        });

        assertThat(((JobControl.JobStatusOk) replies.get(0).orThrow()).workers())
                .hasSize(3);
        assertThat(((JobControl.JobStatusOk) replies.get(1).orThrow()).workers())
                .hasSize(2);
        assertThat(replies.get(2)).asString().contains("has no job \"returns\": name one of [orders, refunds]");
        assertThat(files.committed("orders")).isEqualTo(counts(1, 1));
        assertThat(files.committed("refunds")).isEqualTo(counts(1, 1));
    }

    @Test
    void singleJobKeepsItsStateWhenOthersAreAdded() throws IOException {
        var hasBoth = new AtomicBoolean();
        var settings = JobSettings.workers(3);
        play(
                node -> {
                    if (hasBoth.get()) {
                        var jobs = ClusterJobs.embed(node, RaftGroups.embed(node));
                        jobs.addDefault(orders, settings);
                        jobs.add(refunds, settings);
                    } else {
                        ClusterJob.embed(node, RaftGroups.embed(node), orders, settings);
                    }
                },
                run -> run.after(Duration.ofSeconds(4), () -> {
                    hasBoth.set(true);
                    run.nodeIds().forEach(node -> Machines.reboot(run, node));
                }));

        assertThat(files.committed("orders")).isEqualTo(counts(1, 1));
        assertThat(files.committed("refunds")).isEqualTo(counts(1, 1));
    }

    @Test
    void secondEmbeddedJobIsRefusedWithAdvice() {
        Consumer<NodeContext<?, ?>> twice = node -> {
            var groups = RaftGroups.embed(node);
            ClusterJob.embed(node, groups, orders, JobSettings.workers(1));
            ClusterJob.embed(node, groups, refunds, JobSettings.workers(1));
        };

        assertThatThrownBy(() -> play(twice, run -> {})).hasStackTraceContaining("call ClusterJobs.embed once");
    }
}
