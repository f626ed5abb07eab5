package dev.gyre.maelstrom.simulate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.checker.elle.ConsistencyModel;
import dev.gyre.core.nemesis.Faults;
import dev.gyre.core.nemesis.ScheduledFault;
import dev.gyre.core.search.World;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.RandomStreams;
import dev.gyre.core.simulation.RunLog;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.workloads.engine.RunObserver;
import dev.gyre.workloads.engine.RunPlan;
import dev.gyre.workloads.engine.Script;
import dev.gyre.workloads.json.Json;
import dev.gyre.workloads.simulate.Simulator;
import dev.gyre.workloads.spec.Topology;
import dev.gyre.workloads.spec.WorkloadSpec;
import dev.gyre.workloads.spec.Workloads;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that following a run's schedule reproduces the run, because the schedule holds every choice drawn from the
 * seed.
 */
class ScheduleTest {
    private static final List<String> NODES = List.of("n0", "n1", "n2");
    private static final long SECOND = 1_000_000_000L;

    private static RunPlan plan(long seed) {
        var faults = Stream.concat(Faults.names().stream(), Faults.simulatedNames().stream())
                .map(name -> Faults.named(name).orElseThrow())
                .toList();
        return new RunPlan(
                NODES,
                new RunPlan.Load(6, 40, 2 * SECOND, SECOND, SECOND / 10),
                Latency.exponential(Duration.ofMillis(5)),
                new RunPlan.FaultPlan(faults, SECOND / 4),
                new RandomStreams(seed));
    }

    private static WorkloadSpec<?, ?> workload(String name) {
        var settings = new Workloads.Settings(
                NODES,
                Topology.GRID,
                new Workloads.Clients(6, 30, 5_000_000),
                new World.Keys(10, 16, 4),
                EnumSet.of(ConsistencyModel.READ_COMMITTED));
        return Workloads.create(name, settings).orElseThrow();
    }

    private static Simulator.Simulated<?, ?> run(String workload, String node, Optional<Script> schedule) {
        return Simulator.run(
                plan(3),
                new Simulator.Controls(schedule, RunLog.plain(), aborted -> 1, Long.MAX_VALUE),
                workload(workload),
                Programs.named(node, List.of()).orElseThrow(),
                new RunObserver() {});
    }

    @ParameterizedTest
    @CsvSource({
        "broadcast, broadcast",
        "g-counter, g-counter",
        "kafka, kafka",
        "keyed-totals, totals-raft",
        "lin-kv, lin-kv",
        "lin-mutex, lock",
        "txn-list-append, txn-list-append",
        "windowed-totals, stream-count"
    })
    @EveryCommit
    void runThatFollowsAScheduleIsTheSame(String workload, String node) {
        var drawn = run(workload, node, Optional.empty());
        assertThat(drawn.script().faults()).hasSizeGreaterThan(10);
        assertThat(drawn.script().requests()).hasSizeGreaterThan(50);

        var followed = run(workload, node, Optional.of(drawn.script()));

        assertThat(followed.script()).isEqualTo(drawn.script());
        assertThat(followed.traceHash()).isEqualTo(drawn.traceHash());
        assertThat(followed.result().events()).isEqualTo(drawn.result().events());
    }

    @Test
    @EveryCommit
    void scheduleThatDoesNotFitSaysWhere() {
        refuses(new ScheduledFault("flood", List.of("n0"), 0, 1), "unknown fault \"flood\"");
        refuses(new ScheduledFault("kill", List.of("n7"), 0, 1), "targets \"n7\", but the nodes are [n0 n1 n2]");
        refuses(
                new ScheduledFault("partition", List.of("halves", "n0", "n1"), 0, 1),
                "unknown partition shape \"halves\"");
        refuses(new ScheduledFault("clog", List.of("n0"), 0, 1), "links such as n0>n1");
        refuses(new ScheduledFault("loss", List.of("much"), 0, 1), "a number, not \"much\"");
        refuses(request(6, "read"), "operation 0 of the schedule is for worker 6");
        refuses(request(0, "dance"), "operation 0 of the schedule cannot be read");
    }

    private static Script request(int worker, String function) {
        var value = Json.object().arrayNode().add(1).addNull();
        return script(List.of(), List.of(new Script.Request(0, worker, false, function, value, Json.object())));
    }

    private static Script script(List<ScheduledFault> faults, List<Script.Request> requests) {
        var plan = plan(3);
        return new Script(plan.nodes(), plan.load().workers(), plan.load().timeLimitNanos(), false, faults, requests);
    }

    private static void refuses(ScheduledFault strike, String problem) {
        refuses(script(List.of(strike), List.of()), problem);
    }

    private static void refuses(Script schedule, String problem) {
        assertThatThrownBy(() -> run("lin-kv", "lin-kv", Optional.of(schedule)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(problem);
    }
}
