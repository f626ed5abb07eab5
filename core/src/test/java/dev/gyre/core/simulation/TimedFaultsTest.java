package dev.gyre.core.simulation;

import static dev.gyre.core.simulation.Probed.SECOND;
import static dev.gyre.core.simulation.Probed.answering;
import static dev.gyre.core.simulation.Probed.cluster;
import static dev.gyre.core.simulation.Probed.ping;
import static dev.gyre.core.simulation.Probed.silent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.Event;
import dev.gyre.core.Outcome;
import dev.gyre.core.SimulationHooks;
import dev.gyre.core.SimulationProblem;
import dev.gyre.core.simulation.Probed.Msg;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the faults that repair themselves, and what a simulation varies. */
class TimedFaultsTest {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private static final Duration LONG = Duration.ofDays(1);

    @Test
    void simulationHasAllFaultsByDefault() {
        var summaries = new ArrayList<SweepSummary>();
        Supplier<Simulation<Msg, String>> idle =
                () -> Simulation.<Msg, String>of(Msg.class, node -> (event, network) -> {})
                        .onSummary(summaries::add);

        idle.get().sweep(1, 40, run -> {});
        idle.get().nemesis("all").sweep(1, 40, run -> {});

        assertThat(summaries.getFirst()).hasToString(summaries.getLast().toString());
        assertThat(List.of("power", "leader", "reorder", "narrow", "wall-clock", "hung-disk"))
                .allMatch(fault -> summaries.getFirst().injectionsOf(fault) > 0);
        assertThat(summaries.getFirst().injectionsOf("flipped-bit")).isZero();
    }

    @Test
    void shrinkingRemovesTheFaultsThatDoNotMatter() {
        var simulation = cluster(
                node -> message -> assertThat(node.wallClockNanos()).isGreaterThan(SkewedClock.START_OF_RUN_NANOS));

        assertThatThrownBy(() ->
                        simulation.nemesis("all").test(run -> run.every(SECOND, () -> ping(run, "n0", SECOND))))
                .hasMessageContainingAll("1 fault step and 1 client action", "wall-clock");
    }

    @Test
    void faultsWithoutCrashesNeverRestartANode() {
        var starts = new AtomicInteger();
        var simulation = cluster(node -> {
            starts.incrementAndGet();
            SimulationHooks.of(node).leads("all", true);
            return message -> {};
        });

        simulation.nodes(3).nemesis("without-crashes").repeatEvery(0).sweep(1, 40, run -> {});

        assertThat(starts).hasValue(3 * 40);
    }

    /** Returns the nodes that answer a second after {@code fault}, and requires all to answer three seconds later. */
    private static List<String> answeringDuring(Fault fault, Simulation<Msg, String> simulation) {
        var answered = new ArrayList<String>();
        simulation.faults(FaultPlan.NONE).run(1, run -> {
            run.after(SECOND, () -> run.inject(fault));
            for (var node : run.nodeIds()) {
                run.after(
                        SECOND.multipliedBy(2),
                        () -> ping(run, node, Duration.ofMillis(100)).map(pong -> answered.add(node)));
                run.after(SECOND.multipliedBy(5), () -> ping(run, node, SECOND).whenDone(Outcome::orThrow));
            }
        });
        return answered;
    }

    @Test
    void faultAimsAtTheDeclaredLeaderOrElseAtTheBusiestNode() {
        var pause = new Fault.AtLeader(Outage.PAUSED_AND_ISOLATED, Duration.ofSeconds(2));
        Function<Boolean, Simulation<Msg, String>> simulation =
                declares -> Simulation.<Msg, String>of(Msg.class, node -> {
                    SimulationHooks.of(node)
                            .leads("all", declares && node.nodeId().equals("n2"));
                    node.timers().every(Duration.ofMillis(node.nodeId().equals("n1") ? 50 : 400), "send");
                    return (event, network) -> {
                        if (event instanceof Event.Signal) {
                            network.broadcast(new Msg.Pong());
                        } else if (event instanceof Event.Received<Msg, String>(var message)
                                && message.payload() instanceof Msg.Ping) {
                            network.reply(message, new Msg.Pong());
                        }
                    };
                });

        assertThat(answeringDuring(pause, simulation.apply(true))).containsExactly("n0", "n1");
        assertThat(answeringDuring(pause, simulation.apply(false))).containsExactly("n0", "n2");
    }

    /** Sends numbers from n0 to n1 at one instant, and returns the milliseconds at which they arrive. */
    private static SequencedMap<Object, Long> arrivals(Scenario<Msg> fault, int count) {
        var arrivals = new LinkedHashMap<Object, Long>();
        cluster(node -> message -> {
                    if (message.payload() instanceof Msg.Untyped(var values)) {
                        arrivals.put(values.getFirst(), node.nowNanos() / NANOS_PER_MILLI);
                    } else {
                        IntStream.range(0, count).forEach(i -> node.network().send("n1", new Msg.Untyped(List.of(i))));
                    }
                })
                .latency(Latency.constant(Duration.ZERO))
                .run(1, run -> {
                    fault.play(run);
                    run.after(SECOND, () -> ping(run, "n0", SECOND));
                });
        return arrivals;
    }

    @Test
    void reorderingLetsMessagesOvertakeAndLosesNone() {
        var inOrder = IntStream.range(0, 20).<Object>mapToObj(i -> i).toList();

        assertThat(List.copyOf(arrivals(run -> run.inject(new Fault.Reordering(0.5, SECOND, LONG)), 20)
                        .keySet()))
                .containsExactlyInAnyOrderElementsOf(inOrder)
                .isNotEqualTo(inOrder);
    }

    @Test
    void narrowLinkQueuesMessagesUntilItIsWidened() {
        int bytes = 64 + "{\"type\":\"untyped\",\"values\":[0]}".length();
        var narrow = new Fault.NarrowLink("n0", "n1", bytes, Duration.ofMillis(3_500));

        assertThat(arrivals(run -> run.inject(narrow), 4).values()).containsExactly(2_000L, 3_000L, 3_500L, 3_500L);
    }

    @Test
    void slowLinkDelaysMessagesEvenWithoutLatency() {
        assertThat(arrivals(run -> run.inject(new Fault.SlowLink("n0", "n1", 20)), 1)
                        .values())
                .containsExactly(1_100L);
    }

    @Test
    void linkFaultsRefuseUnknownNodes() {
        for (var fault : List.of(
                new Fault.OneWayCut("n0", "n7"),
                new Fault.ClogLink("n7", "n0"),
                new Fault.Partition(List.of(List.of("n0"), List.of("n7"))))) {
            assertThatThrownBy(() -> silent().run(1, run -> run.inject(fault)))
                    .hasMessageContainingAll("n7", "[n0, n1, n2]");
        }
    }

    @Test
    void wallClockGoesBackWhileTheMonotonicClockDoesNot() {
        var offsets = new ArrayList<Long>();
        var simulation = cluster(node -> message -> offsets.add(
                (node.wallClockNanos() - SkewedClock.START_OF_RUN_NANOS - node.nowNanos()) / NANOS_PER_MILLI));

        simulation.run(1, run -> {
            run.inject(new Fault.WallClock("n0", SECOND.negated(), LONG));
            run.after(SECOND, () -> ping(run, "n0", SECOND));
            run.whenSettled(() -> ping(run, "n0", SECOND));
        });

        assertThat(offsets).containsExactly(-1_000L, 0L);
    }

    @Test
    void restartedNodeGetsAnotherClockOnWhichItsTimersStayAccurate() {
        var starts = new TreeSet<Long>();
        var delays = new TreeSet<Long>();

        Simulation.<Msg, Long>of(Msg.class, node -> {
                    starts.add(node.nowNanos());
                    node.timers().after(Duration.ofMillis(500), node.nowNanos());
                    return (event, network) -> {
                        if (event instanceof Event.Signal<Msg, Long>(var started)) {
                            delays.add(node.nowNanos() - started);
                        }
                    };
                })
                .faults(FaultPlan.NONE)
                .sweep(1, 5, run -> {
                    run.inject(new Fault.RestartingClocks());
                    run.after(SECOND, () -> run.inject(new Fault.PowerLoss(Duration.ZERO, SECOND)));
                });

        assertThat(starts).hasSizeGreaterThan(2).noneMatch(nanos -> nanos > 0 && nanos <= 2 * SECOND.toNanos());
        assertThat(delays).containsExactly(500 * NANOS_PER_MILLI);
    }

    @Test
    void hungDiskCompletesItsSyncsOnlyWhenItIsMended() {
        var synced = new ArrayList<Long>();
        var simulation = cluster(node ->
                message -> node.storage().sync().whenDone(outcome -> synced.add(node.nowNanos() / SECOND.toNanos())));

        simulation.run(1, run -> {
            run.inject(new Fault.HungDisk("n0", Duration.ofSeconds(7)));
            run.after(SECOND, () -> ping(run, "n0", SECOND));
        });

        assertThat(synced).containsExactly(7L);
    }

    @Test
    void faultPointFiresOnlyDuringItsFaultAndInSomeSeeds() {
        var fired = new ArrayList<Boolean>();
        var simulation =
                cluster(node -> message -> fired.add(SimulationHooks.of(node).fault("forget")));
        var duringFault = new TreeSet<Boolean>();

        for (long seed = 1; seed <= 20; seed++) {
            fired.clear();
            simulation.run(seed, run -> {
                run.after(SECOND, () -> run.inject(new Fault.FaultPoints(1, LONG)));
                ping(run, "n0", SECOND);
                run.after(SECOND.multipliedBy(2), () -> ping(run, "n0", SECOND));
                run.whenSettled(() -> ping(run, "n0", SECOND));
            });
            assertThat(List.of(fired.getFirst(), fired.getLast())).containsOnly(false);
            duringFault.add(fired.get(1));
        }

        assertThat(duringFault).containsExactly(false, true);
    }

    @Test
    void faultPointNeverFiresOutsideASimulation() {
        var hooks = SimulationHooks.NONE;
        var cache = new ArrayList<>(List.of("entry"));

        if (hooks.fault("the cache forgets everything")) {
            cache.clear();
        }

        assertThat(cache).containsExactly("entry");
    }

    @Test
    void seedsEncodeMessagesAndVaryTheLatencyUnlessThereIsAPlan() {
        var types = new HashSet<Class<?>>();
        var latencies = new TreeSet<Long>();
        var simulation = cluster(node -> message -> {
            if (message.payload() instanceof Msg.Untyped(var values)) {
                types.add(values.getFirst().getClass());
                latencies.add(node.nowNanos());
            } else {
                node.network().send("n1", new Msg.Untyped(List.of(5L)));
            }
        });

        simulation.allow(SimulationProblem.NEVER_SERVED).sweep(1, 30, run -> ping(run, "n0", SECOND));
        assertThat(types).containsExactlyInAnyOrder(Long.class, Integer.class);
        assertThat(latencies).doesNotContain(0L);

        types.clear();
        simulation.nemesis().sweep(1, 30, run -> ping(run, "n0", SECOND));
        assertThat(types).containsExactlyInAnyOrder(Long.class, Integer.class);
        assertThat(latencies).contains(0L);
    }

    @Test
    void shrinkingThatRunsOutOfTimeReportsTheSmallestRunSoFar() {
        Scenario<Msg> failing = run -> {
            run.every(SECOND, () -> ping(run, "n0", SECOND));
            run.check(() -> assertThat(run.nodeIds()).isEmpty());
        };

        assertThatThrownBy(() -> answering().shrinkTime(Duration.ofNanos(1)).test(failing))
                .hasMessageContaining("to 3 nodes, 0 fault steps and 10 client actions, when the shrinkTime");
        assertThatThrownBy(() -> answering().test(failing))
                .hasMessageContaining("to 1 node, 0 fault steps and 0 client actions:");
    }
}
