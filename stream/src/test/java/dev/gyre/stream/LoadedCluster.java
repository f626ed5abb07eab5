package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Event;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Service;
import dev.gyre.core.link.LinkSettings;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Scenario;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.raft.core.Timing;
import dev.gyre.stream.api.Lag;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.autoscale.AutoscalerSettings;
import dev.gyre.stream.control.ControlSettings;
import dev.gyre.stream.metrics.JobMetrics;
import dev.gyre.stream.node.Deployment;
import dev.gyre.stream.node.JobMessage;
import dev.gyre.stream.node.JobNode;
import dev.gyre.stream.node.JobNodeSettings;
import dev.gyre.stream.snapshot.ReplicatedSnapshots;
import dev.gyre.stream.testing.CommittedOutput;
import dev.gyre.stream.transport.TransportMode;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The nodes of a simulated job whose function takes virtual CPU time, and whose input arrives by the clock. The job counts
 * its records by key.
 */
final class LoadedCluster {
    /** One worker can process 20 records a second. */
    private static final Duration COST = Duration.ofMillis(50);

    /** A multiple of the partitions, so that the records of a key stay in order. */
    private static final int KEYS = 512;

    private static final int KEY_GROUPS = 64;
    static final int PARTITIONS = 8;

    private final int workers;
    private final Optional<AutoscalerSettings> autoscaler;
    private final LongUnaryOperator arrivedBy;
    private final long records;
    private final CommittedOutput<Counted> output = new CommittedOutput<>();
    private final Map<String, JobNode> nodes = new TreeMap<>();
    private LongSupplier time = () -> 0;

    /** A record, and how many records its key has had. */
    private record Counted(long number, long count) {}

    /**
     * Describes a cluster.
     *
     * @param arrivedBy returns the number of records that have arrived by a time in nanoseconds
     * @param records the number of records after which the input ends
     */
    LoadedCluster(int workers, Optional<AutoscalerSettings> autoscaler, LongUnaryOperator arrivedBy, long records) {
        this.workers = workers;
        this.autoscaler = autoscaler;
        this.arrivedBy = arrivedBy;
        this.records = records;
    }

    /** Runs the cluster for {@code length}, with no faults but those that the scenario injects. */
    void run(long seed, int size, Duration length, Scenario<JobMessage> scenario) {
        Simulation.of(JobMessage.class, this::start)
                .nodes(size)
                .latency(Latency.exponential(Duration.ofMillis(2)))
                .faults(FaultPlan.NONE)
                .chaos(length)
                .settle(Duration.ZERO)
                .run(seed, run -> {
                    time = run::nowNanos;
                    scenario.play(run);
                });
    }

    /** Checks that every record has been committed once, with the right count. */
    void assertExactOutput() {
        var expected = LongStream.range(0, records).mapToObj(number -> new Counted(number, number / KEYS + 1));
        assertThat(output.records().stream().sorted(Comparator.comparingLong(Counted::number)))
                .containsExactlyElementsOf(expected.toList());
    }

    JobMetrics metricsAt(String node) {
        return Objects.requireNonNull(nodes.get(node)).metrics();
    }

    /** Returns the leader, as the given node knows it. */
    String leaderAt(String node) {
        return Objects.requireNonNull(nodes.get(node)).leader().orElseThrow();
    }

    private Service<JobMessage, JobNode.Signal> start(NodeContext<JobMessage, JobNode.Signal> node) {
        var cpu = new Cpu(node);
        var job = Job.named("loaded", KEY_GROUPS, flow -> {
            flow.source("input", new Arrivals())
                    .keyBy("key", number -> number % KEYS)
                    .<Long, Counted>stateful("count", (key, number, state, out) -> {
                        cpu.spend(COST);
                        state.set(state.orElse(0L) + 1);
                        out.emit(new Counted(number, state.orElse(0L)));
                    })
                    .sink("output", output.sink());
        });
        var control = new ControlSettings(
                workers,
                Duration.ofSeconds(4),
                Duration.ofSeconds(1),
                Optional.of(Duration.ofSeconds(5)),
                Duration.ofMinutes(2),
                Duration.ofMinutes(2),
                Duration.ofMillis(250),
                1);
        var settings = new JobNodeSettings(
                job.plan(),
                job.types(),
                control,
                Timing.of(Duration.ofSeconds(2), Duration.ofSeconds(3), Duration.ofMillis(600)),
                true,
                3,
                ReplicatedSnapshots.stores(ReplicatedSnapshots.Settings.defaults()),
                () -> {},
                new JobNodeSettings.Watcher() {},
                TransportMode.OverLinks.asBytes(LinkSettings.defaults(), job.plan(), job.types()),
                JobNodeSettings.PORTION_BYTES,
                Deployment.CLUSTER,
                JobNodeSettings.RESTARTS);
        var service = new JobNode(cpu.context(), settings).autoscaled(autoscaler);
        nodes.put(node.nodeId(), service);
        return (event, network) -> {
            if (event instanceof Event.Signal(JobNode.Signal.Turn turn) && cpu.owedNanos() > 0) {
                node.timers().after(Duration.ofNanos(cpu.owedNanos()), turn);
            } else {
                service.step(event, network);
            }
        };
    }

    /**
     * The processor of one node. Time stands still while a simulated node runs, so work moves the job's clock ahead, and
     * the worker's next step waits until the simulation has caught up.
     */
    private static final class Cpu {
        private final NodeContext<JobMessage, JobNode.Signal> node;
        private long busyUntilNanos;

        Cpu(NodeContext<JobMessage, JobNode.Signal> node) {
            this.node = node;
            this.busyUntilNanos = node.nowNanos();
        }

        long owedNanos() {
            return Math.max(0, busyUntilNanos - node.nowNanos());
        }

        long nowNanos() {
            return node.nowNanos() + owedNanos();
        }

        void spend(Duration work) {
            busyUntilNanos = nowNanos() + work.toNanos();
        }

        @SuppressWarnings("unchecked") // the proxy forwards to a context of this type
        NodeContext<JobMessage, JobNode.Signal> context() {
            return (NodeContext<JobMessage, JobNode.Signal>) Proxy.newProxyInstance(
                    NodeContext.class.getClassLoader(),
                    new Class<?>[] {NodeContext.class},
                    (proxy, method, arguments) -> {
                        try {
                            return method.getName().equals("nowNanos") ? nowNanos() : method.invoke(node, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
        }
    }

    /** The numbers from 0, dealt out to the partitions in turn. */
    private final class Arrivals implements Source<Long> {
        @Override
        public List<String> partitions() {
            return IntStream.range(0, PARTITIONS).mapToObj(Integer::toString).toList();
        }

        @Override
        public Partition<Long> open(String name, Optional<Object> position) {
            return new Partition<>() {
                private long next = (Long) position.orElse(Long.parseLong(name));

                private long waiting() {
                    long arrived = Math.min(records, arrivedBy.applyAsLong(time.getAsLong()));
                    return Math.max(0, Math.ceilDiv(arrived - next, PARTITIONS));
                }

                @Override
                public Polled poll(Output<Long> out, int max) {
                    for (long left = Math.min(max, waiting()); left > 0; left--) {
                        out.emit(next);
                        next += PARTITIONS;
                    }
                    if (next >= records) {
                        return Polled.FINISHED;
                    }
                    return waiting() > 0 ? Polled.MORE : Polled.later(Duration.ofMillis(500));
                }

                @Override
                public Lag inputLag() {
                    return Lag.ofRecords(waiting());
                }

                @Override
                public Object position() {
                    return next;
                }
            };
        }
    }
}
