package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.NodeContext;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.raft.core.Timing;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.control.ControlSettings;
import dev.gyre.stream.node.Deployment;
import dev.gyre.stream.node.JobMessage;
import dev.gyre.stream.node.JobNode;
import dev.gyre.stream.node.JobNodeSettings;
import dev.gyre.stream.snapshot.MemorySnapshots;
import dev.gyre.stream.snapshot.SnapshotStores;
import dev.gyre.stream.transport.TransportMode;
import dev.gyre.testsupport.Slow;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * Tests how soon records flow again after all nodes have crashed and restarted, with the slow ticks of a
 * {@link LocalJob}.
 */
@Slow
class RestartTest {
    private static final Timing TIMING = Timing.of(Duration.ofSeconds(6), Duration.ofSeconds(9), Duration.ofSeconds(2));
    private static final ControlSettings CONTROL = new ControlSettings(
            2,
            Duration.ofSeconds(30),
            Duration.ofSeconds(1),
            Optional.of(Duration.ofMillis(100)),
            Duration.ofSeconds(60),
            Duration.ofSeconds(60),
            Duration.ofSeconds(1),
            3);

    /** The number of crashes. Each comes a second after the restart, so that there is a snapshot to resume from. */
    private static final int CRASHES = 5;

    /** A bound that is far above the message latency, and far below a tick. */
    private static final long BOUND_NANOS = Duration.ofMillis(100).toNanos();

    private static final List<String> NODES = List.of("n0", "n1");

    /** The time of the first read after each start of the nodes, by the number of the start. */
    private final TreeMap<Integer, Long> firstReadNanos = new TreeMap<>();

    private final TreeMap<Integer, Long> firstNumbers = new TreeMap<>();
    private final TreeMap<Integer, Long> startedNanos = new TreeMap<>();
    private final MemorySnapshots snapshots = new MemorySnapshots();
    private int starts;
    private Runnable onRead = () -> {};

    private final class Endless implements Source<Long> {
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
                    firstNumbers.putIfAbsent(starts, next);
                    onRead.run();
                    out.emit(next++);
                    return Polled.later(Duration.ofMillis(10));
                }

                @Override
                public Object position() {
                    return next;
                }
            };
        }
    }

    /**
     * Returns a context whose clock starts with the process, so that it can be behind that of an earlier incarnation.
     */
    @SuppressWarnings("unchecked") // of the same interface
    private NodeContext<JobMessage, JobNode.Signal> ofItsProcess(
            NodeContext<JobMessage, JobNode.Signal> node, long firstNanos) {
        long startNanos = node.nowNanos() - firstNanos;
        return (NodeContext<JobMessage, JobNode.Signal>) Proxy.newProxyInstance(
                RestartTest.class.getClassLoader(),
                new Class<?>[] {NodeContext.class},
                (proxy, method, arguments) -> method.getName().equals("nowNanos")
                        ? (Object) (node.nowNanos() - startNanos)
                        : method.invoke(node, arguments));
    }

    private Simulation<JobMessage, JobNode.Signal> simulation(LongUnaryOperator firstNanosOfStart) {
        var job = Job.named(
                "endless",
                64,
                flow -> flow.source("numbers", new Endless())
                        .keyBy("number", number -> number % 7)
                        .fold("count", 0L, (Long count, Long number) -> count + 1)
                        .values()
                        .discard());
        ServiceFactory<JobMessage, JobNode.Signal> factory = node -> new JobNode(
                ofItsProcess(node, firstNanosOfStart.applyAsLong(starts)),
                new JobNodeSettings(
                        job.plan(),
                        job.types(),
                        CONTROL,
                        TIMING,
                        true,
                        1,
                        SnapshotStores.of(snapshots.store(Runnable::run)),
                        () -> {},
                        new JobNodeSettings.Watcher() {},
                        new TransportMode.Direct(),
                        JobNodeSettings.PORTION_BYTES,
                        Deployment.CLUSTER,
                        JobNodeSettings.RESTARTS));
        return Simulation.of(JobMessage.class, factory)
                .encodeMessages(false) // frames may be passed by reference
                .nodes(NODES.size())
                .latency(Latency.constant(Duration.ofMillis(1)))
                .faults(FaultPlan.NONE)
                .chaos(Duration.ofSeconds(2 * CRASHES + 2));
    }

    /** Starts the job and crashes it, again and again. */
    private void play(LongUnaryOperator firstNanosOfStart) {
        simulation(firstNanosOfStart).run(1, run -> {
            startedNanos.put(0, 0L);
            onRead = () -> firstReadNanos.putIfAbsent(starts, run.nowNanos());
            for (int i = 1; i <= CRASHES; i++) {
                run.after(Duration.ofMillis(2000L * i), () -> NODES.forEach(node -> run.inject(new Fault.Crash(node))));
                run.after(Duration.ofMillis(2000L * i + 10), () -> {
                    starts++;
                    startedNanos.put(starts, run.nowNanos());
                    NODES.forEach(node -> run.inject(new Fault.Restart(node)));
                });
            }
        });
        assertThat(firstReadNanos).hasSize(CRASHES + 1);
    }

    private void readsOnAtOnce() {
        firstReadNanos.forEach((start, read) -> assertThat(read - startedNanos.getOrDefault(start, 0L))
                .as("nanoseconds from start %s to the first record", start)
                .isBetween(0L, BOUND_NANOS));
        for (int start = 1; start <= CRASHES; start++) {
            assertThat(firstNumbers.get(start))
                    .as("where start %s reads on", start)
                    .isGreaterThan(firstNumbers.get(start - 1));
        }
    }

    @Test
    void recordsFlowAtOnceWhenTheClockIsBehindThatOfEarlierLives() {
        play(start -> (CRASHES - start + 1) * 1_000_000);
        readsOnAtOnce();
    }

    @Test
    void lifeThatBeginsAtTheSameTimeAsAnEarlierOneTakesNothingOfItForItsOwn() {
        play(start -> 0);
        readsOnAtOnce();
    }
}
