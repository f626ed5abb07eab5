package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Problem;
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
import dev.gyre.stream.api.Source;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.node.JobControl;
import dev.gyre.stream.node.JobControl.JobStatusOk;
import dev.gyre.stream.testing.CommittedOutput;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Simulates a job with replicated snapshots whose nodes cannot all reach each other. The job must commit output during the
 * cuts, name them, settle on its workers, take the others back afterwards, and count every record once.
 */
class CutLinksTest {
    private static final int PARTITIONS = 5;
    private static final int KEYS = 4 * PARTITIONS;
    private static final int RECORDS_PER_PARTITION = 300;
    private static final Duration RECORD_INTERVAL = Duration.ofMillis(500);

    /** The election timeouts of a job on a real network, with fewer heartbeats to simulate. */
    private static final Timing TIMING =
            Timing.of(Duration.ofSeconds(2), Duration.ofSeconds(4), Duration.ofMillis(400));

    /** In seed 4, the leader of the snapshots is cut off from the leader of the job. */
    @Test
    @Sweep
    @EveryCommit
    void jobContinuesWhileLinksAreCut() {
        Seeds.of(2, 100).pinned(4).forEachInParallel(seed -> {
            var random = new Random(seed * 0x9E3779B97F4A7C15L);
            var cluster = new Cluster(random.nextBoolean() ? 3 : 5, JobSettings.DEFAULTS);
            cluster.run(seed, Duration.ofMillis(1 + random.nextInt(10)), run -> playCuts(cluster, run, random));
        });
    }

    private static void playCuts(Cluster cluster, SimulationRun<Idle> run, Random random) {
        var nodes = new ArrayList<>(run.nodeIds());
        Collections.shuffle(nodes, random);
        // The last node keeps all its links, so there can always be a leader that reaches everybody.
        var witness = nodes.removeLast();
        var pairs = new ArrayList<List<String>>();
        for (int i = 0; i < nodes.size(); i++) {
            for (int j = 0; j < i; j++) {
                pairs.add(List.of(nodes.get(i), nodes.get(j)));
            }
        }
        Collections.shuffle(pairs, random);
        var cuts = pairs.subList(0, 1 + random.nextInt(Math.min(3, pairs.size())));
        for (var cut : cuts) {
            boolean isOneWay = random.nextInt(3) == 0;
            run.after(Duration.ofMillis(12_000 + random.nextInt(4000)), () -> {
                run.inject(new Fault.OneWayCut(cut.getFirst(), cut.getLast()));
                if (!isOneWay) {
                    run.inject(new Fault.OneWayCut(cut.getLast(), cut.getFirst()));
                }
            });
        }
        if (random.nextBoolean()) {
            cluster.at(run, 15 + random.nextInt(20), witness, status -> {
                var leader = Objects.requireNonNullElse(status.leader(), witness);
                run.inject(new Fault.Pause(leader));
                run.after(Duration.ofSeconds(6), () -> run.inject(new Fault.Resume(leader)));
            });
        }
        cluster.at(run, 70, witness, settled -> {
            int committed = cluster.output.records().size();
            assertThat(cuts).noneMatch(settled.workers()::containsAll);
            assertThat(settled.workers())
                    .hasSizeGreaterThanOrEqualTo(run.nodeIds().size() - cuts.size());
            cluster.at(run, 30, witness, later -> {
                assertThat(later.version()).as("the assignment in %s", later).isEqualTo(settled.version());
                assertThat(cluster.output.records()).as("output in %s", later).hasSizeGreaterThan(committed + 100);
                var named = cutsIn(later);
                for (var pair : pairs) {
                    var text = "between " + Collections.min(pair) + " and " + Collections.max(pair);
                    if (!cuts.contains(pair)) {
                        assertThat(named).doesNotContain(text);
                    } else if (cuts.size() == 1 || later.alive().containsAll(pair)) {
                        assertThat(named).as("the findings of %s", later).contains(text);
                    }
                }
                cuts.forEach(cut -> {
                    run.inject(new Fault.HealOneWayCut(cut.getFirst(), cut.getLast()));
                    run.inject(new Fault.HealOneWayCut(cut.getLast(), cut.getFirst()));
                });
                cluster.at(run, 25, witness, healed -> {
                    assertThat(healed.workers()).hasSameSizeAs(run.nodeIds());
                    assertThat(cutsIn(healed)).isEmpty();
                    cluster.finishWhenComplete(run, witness);
                });
            });
        });
    }

    @Test
    @Slow
    void pauseAmongDistantNodesIsNoCut() {
        var cluster = new Cluster(3, JobSettings.DEFAULTS.withHeartbeatTimeout(Duration.ofSeconds(40)));
        cluster.run(
                1,
                Duration.ofMillis(200),
                run -> cluster.at(run, 60, "n0", before -> {
                    assertThat(before.generation()).isEqualTo(1);
                    var paused = "n1".equals(before.leader()) ? "n2" : "n1";
                    run.inject(new Fault.Pause(paused));
                    run.after(Duration.ofSeconds(30), () -> run.inject(new Fault.Resume(paused)));
                    cluster.at(run, 90, "n0", after -> {
                        assertThat(after.version()).isEqualTo(before.version());
                        cluster.finishWhenComplete(run, "n0");
                    });
                }));
    }

    private static String cutsIn(JobStatusOk status) {
        return status.findings().stream()
                .filter(finding -> finding.is(JobProblem.LINK_CUT))
                .map(Problem::text)
                .findFirst()
                .orElse("");
    }

    sealed interface Idle {
        record Nothing() implements Idle {}
    }

    /** A record, and how many records its key has had. */
    record Counted(long number, long count) {}

    private static final class Cluster {
        private final int size;
        private final JobSettings settings;
        private final CommittedOutput<Counted> output = new CommittedOutput<>();
        private boolean isComplete;

        Cluster(int size, JobSettings settings) {
            this.size = size;
            this.settings = settings.withTiming(TIMING)
                    .withWorkers(size)
                    .withVoters(size)
                    .withSnapshotInterval(Duration.ofSeconds(2));
        }

        void run(long seed, Duration latency, Consumer<SimulationRun<Idle>> scenario) {
            ServiceFactory<Idle, Void> factory = node -> {
                ClusterJob.embed(node, RaftGroups.embed(node), job(), settings);
                return (event, network) -> {};
            };
            Simulation.of(Idle.class, factory)
                    .nodes(size)
                    .faults(FaultPlan.NONE)
                    .repeatEvery(0)
                    .latency(Latency.constant(latency))
                    .chaos(Duration.ofMinutes(6))
                    .settle(Duration.ZERO)
                    .run(seed, scenario::accept);
            assertThat(isComplete).as("the job is complete").isTrue();
            assertThat(output.records())
                    .containsExactlyInAnyOrderElementsOf(LongStream.range(0, PARTITIONS * RECORDS_PER_PARTITION)
                            .mapToObj(number -> new Counted(number, number / KEYS + 1))
                            .toList());
        }

        private Job job() {
            return Job.named(
                    "counts",
                    16,
                    flow -> flow.source("numbers", new Numbers())
                            .keyBy("key", number -> number % KEYS)
                            .<Long, Counted>stateful("count", (key, number, state, out) -> {
                                state.set(state.orElse(0L) + 1);
                                out.emit(new Counted(number, state.orElse(0L)));
                            })
                            .sink("output", output.sink()));
        }

        /** Passes the status of a node to {@code action} after some seconds. */
        void at(SimulationRun<Idle> run, int seconds, String node, Consumer<JobStatusOk> action) {
            run.after(
                    Duration.ofSeconds(seconds),
                    () -> run.client(JobControl.class)
                            .call(node, new JobControl.JobStatus(), Duration.ofSeconds(5))
                            .whenDone(outcome -> action.accept((JobStatusOk) outcome.orThrow())));
        }

        void finishWhenComplete(SimulationRun<Idle> run, String node) {
            at(run, 2, node, status -> {
                isComplete = status.phase().equals("complete");
                if (isComplete) {
                    run.finish();
                } else {
                    finishWhenComplete(run, node);
                }
            });
        }
    }

    /** The numbers from 0, dealt out to the partitions in turn. */
    private record Numbers() implements Source<Long> {
        @Override
        public List<String> partitions() {
            return IntStream.range(0, PARTITIONS).mapToObj(Integer::toString).toList();
        }

        @Override
        public Partition<Long> open(String name, Optional<Object> position) {
            return new Partition<>() {
                private long offset = (Long) position.orElse(0L);

                @Override
                public Polled poll(Output<Long> out, int max) {
                    if (offset == RECORDS_PER_PARTITION) {
                        return Polled.FINISHED;
                    }
                    out.emit(PARTITIONS * offset++ + Long.parseLong(name));
                    return Polled.later(RECORD_INTERVAL);
                }

                @Override
                public Object position() {
                    return offset;
                }
            };
        }
    }
}
