package com.example.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.scheduler.Schedule.Claim;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.simulation.AdminKind;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.junit.SimulationTest;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.ReplicaService;
import dev.gyre.replica.ReplicaSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Leaders whose clocks disagree claim runs through crashes, partitions, pauses and changes of membership. */
class ScheduleSimulationTest {
    private static final Duration PERIOD = Duration.ofMillis(500);

    private final List<Claim> started = new ArrayList<>();
    private SimulationRun<ReplicaProtocol> run;

    @SimulationTest(seeds = 10)
    void noRunStartsTwiceAndTokensOnlyRise(Simulation<?, ?> simulation) {
        simulation
                .running(ReplicaProtocol.class, this::instance)
                .nodes(3)
                .nemesis("all", "flipped-bit")
                .administration(AdminKind.ALL)
                .test(newRun -> {
                    run = newRun;
                    started.clear();
                    run.check(this::check);
                });
    }

    /** Does what {@link Scheduler} does, with the simulator's timers in place of a thread. */
    private ReplicaService<Claim, Boolean, Schedule> instance(NodeContext<ReplicaProtocol, Runnable> node) {
        var replica = new ReplicaService<>(node, ReplicaSpec.of(Schedule.class, Schedule::new));
        var clockError = Duration.ofMillis(node.random().nextLong(5000));
        var token = new AtomicLong();
        replica.onLeadership(leading -> token.set(leading.orElse(0)));
        node.timers().every(PERIOD, () -> {
            if (token.get() != 0) {
                var now = Instant.EPOCH.plusNanos(run.nowNanos()).plus(clockError);
                var claim = new Claim(Schedule.nextDue(now, PERIOD), token.get());
                replica.client().submit(claim).whenDone(outcome -> {
                    if (outcome instanceof Outcome.Ok<Boolean>(var isGranted) && isGranted) {
                        started.add(claim);
                    }
                });
            }
        });
        return replica;
    }

    private void check() {
        started.sort(Comparator.comparing(Claim::due));
        var tokens = started.stream().map(Claim::fencingToken).toList();

        assertThat(started).extracting(Claim::due).isNotEmpty().doesNotHaveDuplicates();
        assertThat(tokens).isSorted();
        run.sometimes("another leader takes over", tokens.getFirst() < tokens.getLast());
    }
}
