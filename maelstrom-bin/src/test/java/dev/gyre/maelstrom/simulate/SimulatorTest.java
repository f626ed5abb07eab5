package dev.gyre.maelstrom.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Event;
import dev.gyre.core.checker.Validity;
import dev.gyre.core.checker.elle.ConsistencyModel;
import dev.gyre.core.nemesis.Faults;
import dev.gyre.core.search.Program;
import dev.gyre.core.search.World;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Operators;
import dev.gyre.core.simulation.RandomStreams;
import dev.gyre.examples.echo.EchoNode;
import dev.gyre.examples.gset.GSetNode;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import dev.gyre.workloads.engine.RunObserver;
import dev.gyre.workloads.engine.RunPlan;
import dev.gyre.workloads.result.Results;
import dev.gyre.workloads.simulate.Simulator;
import dev.gyre.workloads.spec.Topology;
import dev.gyre.workloads.spec.WorkloadSpec;
import dev.gyre.workloads.spec.Workloads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

@Execution(ExecutionMode.CONCURRENT)
class SimulatorTest {
    private static final long SECOND = 1_000_000_000L;
    private static final List<String> NODES = List.of("n0", "n1", "n2", "n3", "n4");

    private static final Seeds SEEDS = Seeds.of(6, 60);

    /** The number of seeds for nodes on Raft, whose heartbeats cause ten times as many events as other nodes have. */
    private static final Seeds ON_RAFT = Seeds.of(2, 20);

    /** The number of seeds for streaming jobs, which simulate links and snapshots in addition to three Raft groups. */
    private static final Seeds STREAMS = Seeds.of(1, 10);

    /** The number of seeds for lin-kv on Raft. */
    private static final Seeds LIN_KV_ON_RAFT = Seeds.of(6, 60);

    /** The faults that a node without a disk tolerates. */
    private static final List<String> GENTLE =
            List.of("partition", "one-way", "slow", "clog", "loss", "duplicate", "pause", "clock", "slow-disk");

    private static final List<String> ALL = Stream.of(Faults.names(), Faults.simulatedNames())
            .flatMap(List::stream)
            .toList();

    /** Returns a plan with about half of the kinds of faults, as in swarm testing. */
    private static RunPlan plan(List<String> faults, long seed) {
        var random = new RandomStreams(seed).fork("kinds");
        var chosen = faults.stream()
                .filter(name -> random.nextBoolean())
                .map(name -> Faults.named(name).orElseThrow())
                .toList();
        return new RunPlan(
                NODES,
                new RunPlan.Load(5, 10, 10 * SECOND, 10 * SECOND),
                Latency.exponential(Duration.ofMillis(20)),
                new RunPlan.FaultPlan(chosen, 3 * SECOND),
                new RandomStreams(seed));
    }

    private static WorkloadSpec<?, ?> workload(String name) {
        var models = EnumSet.of(
                name.equals("txn-rw-register")
                        ? ConsistencyModel.READ_COMMITTED
                        : ConsistencyModel.STRICT_SERIALIZABLE);
        var settings = new Workloads.Settings(
                NODES, Topology.GRID, new Workloads.Clients(5, 10, 20_000_000), new World.Keys(10, 16, 4), models);
        return Workloads.create(name, settings).orElseThrow();
    }

    private static Simulator.Simulated<?, ?> simulate(
            String workload, Program<?, ?> program, List<String> faults, long seed) {
        return Simulator.run(plan(faults, seed), workload(workload), program, new RunObserver() {});
    }

    private static Results run(String workload, Program<?, ?> program, long seed) {
        return Results.of(
                simulate(workload, program, List.of("partition"), seed).result(), Optional.empty());
    }

    static Stream<Arguments> nodes() {
        return Stream.of(
                Arguments.of("echo", "echo", ALL, SEEDS),
                Arguments.of("unique-ids", "unique-ids", ALL, SEEDS),
                Arguments.of("broadcast", "broadcast", ALL, SEEDS),
                Arguments.of("g-counter", "g-counter", ALL, SEEDS),
                Arguments.of("pn-counter", "pn-counter", GENTLE, SEEDS),
                Arguments.of("lin-kv", "lin-kv", ALL, LIN_KV_ON_RAFT),
                Arguments.of("lin-kv", "lin-kv-proxy", ALL, SEEDS),
                Arguments.of("lin-mutex", "lock", ALL, SEEDS),
                Arguments.of("lin-mutex", "lock-raft", ALL, ON_RAFT),
                Arguments.of("g-set", "g-set", GENTLE, SEEDS),
                Arguments.of("kafka", "kafka", GENTLE, SEEDS),
                Arguments.of("kafka", "kafka-raft", ALL, ON_RAFT),
                Arguments.of("keyed-totals", "totals-raft", ALL, ON_RAFT),
                Arguments.of("keyed-totals", "stream-count", ALL, STREAMS),
                Arguments.of("windowed-totals", "stream-count", ALL, STREAMS),
                Arguments.of("txn-rw-register", "txn-rw-register", GENTLE, SEEDS),
                Arguments.of("txn-list-append", "txn-list-append", ALL, ON_RAFT));
    }

    @ParameterizedTest(name = "{0}, {1}")
    @MethodSource("nodes")
    @Sweep(weight = Sweep.DEEP)
    @EveryCommit
    void nodesOfThisProjectHoldOverManySeeds(String workload, String name, List<String> faults, Seeds seeds) {
        var judged = new AtomicInteger();
        seeds.forEachInParallel(seed -> {
            if (holds(workload, name, faults, seed)) {
                judged.incrementAndGet();
            }
        });
        if (Seeds.checksCoverage()) {
            assertThat(judged).hasValueGreaterThan(seeds.count() * 9 / 10);
        }
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource({
        "lin-kv, lin-kv, true",
        "lin-mutex, lock-raft, true",
        "kafka, kafka-raft, true",
        "keyed-totals, totals-raft, true",
        "txn-list-append, txn-list-append, true",
        "g-set, g-set, false"
    })
    @Slow
    void disksAreWipedOnlyIfTheServiceIsReplicatedAndNothingIsLost(String workload, String name, boolean isReplicated) {
        var program = Programs.named(name, List.of()).orElseThrow();
        var faults = List.of(Operators.named(Faults.WIPE));
        var usual = plan(List.of(), 1);
        var plan = new RunPlan(
                NODES, usual.load(), usual.latency(), new RunPlan.FaultPlan(faults, SECOND), usual.random());
        var wipes = new ArrayList<String>();
        var run = Simulator.run(plan, workload(workload), program, new RunObserver() {
            @Override
            public void note(String line) {
                if (line.matches(".*wipe \\[n\\d].*")) {
                    wipes.add(line);
                }
            }
        });

        assertThat(run.result().wrongCall().isEmpty()).isEqualTo(isReplicated);
        assertThat(Results.ofSweep(run.result(), Optional.empty()).validity() == Validity.VALID)
                .isEqualTo(isReplicated);
        assertThat(!wipes.isEmpty()).as("wipes: %s", wipes).isEqualTo(isReplicated);
    }

    /** Returns whether the run of a seed passes. An unknown verdict is acceptable, but an invalid one is not. */
    private static boolean holds(String workload, String name, List<String> faults, long seed) {
        var program = Programs.named(name, List.of()).orElseThrow();
        var run = simulate(workload, program, faults, seed);
        var results = Results.ofSweep(run.result(), Optional.empty());
        assertThat(results.validity() == Validity.INVALID ? results.sentences() : List.of())
                .as("%s, seed %d", name, seed)
                .isEmpty();
        if (seed % 20 == 0) {
            assertThat(simulate(workload, program, faults, seed).traceHash())
                    .as("trace of %s, seed %d", name, seed)
                    .isEqualTo(run.traceHash());
        }
        return results.validity() == Validity.VALID;
    }

    @Test
    @EveryCommit
    void nodeThatKeepsWhatItHasToItselfIsCaught() {
        var hermit = new Program<GSetNode.Msg, GSetNode.Signal>(GSetNode.Msg.class, node -> {
            var set = new GSetNode(node);
            return (event, network) -> {
                if (!(event instanceof Event.Signal)) {
                    set.step(event, network);
                }
            };
        });
        var results = run("g-set", hermit, 1);
        assertThat(results.validity()).isEqualTo(Validity.INVALID);
        assertThat(results.sentences().toString()).contains("lost");
    }

    @Test
    @EveryCommit
    void exceptionOfANodeEndsTheRunAndNamesIt() {
        var results = run(
                "echo",
                new Program<EchoNode.Msg, Void>(EchoNode.Msg.class, node -> (event, network) -> {
                    throw new IllegalStateException("boom at " + node.nodeId());
                }),
                1);
        assertThat(results.validity()).isEqualTo(Validity.INVALID);
        assertThat(results.sentences().toString()).contains("threw java.lang.IllegalStateException: boom at n");
    }
}
