package dev.gyre.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Event;
import dev.gyre.core.Storage;
import dev.gyre.core.nemesis.ScheduledFault;
import dev.gyre.testsupport.EveryCommit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests the runs whose faults are aimed at the steps of the nodes. */
class GuidedSearchTest {
    private static final long MILLISECOND = 1_000_000;

    public sealed interface Msg {
        record Beat() implements Msg {}

        record Vote() implements Msg {}
    }

    private record Step(String node, Msg message, long nanos) {}

    private final List<Step> sent = new ArrayList<>();
    private final List<Step> received = new ArrayList<>();

    /** Each node sends about eight beats for each vote. */
    private final Simulation<Msg, Msg> cluster = Simulation.<Msg, Msg>of(Msg.class, node -> {
                node.timers().every(Duration.ofMillis(251), new Msg.Beat());
                node.timers().every(Duration.ofSeconds(2), new Msg.Vote());
                return (event, network) -> {
                    if (event instanceof Event.Signal(var message)) {
                        network.broadcast(message);
                    }
                };
            })
            .nodes(3)
            .latency(Latency.constant(Duration.ofMillis(1)))
            .chaos(Duration.ofSeconds(11))
            .settle(Duration.ZERO);

    private Attempt run(long seed, Optional<ScenarioScript> script) {
        sent.clear();
        received.clear();
        Scenario<Msg> scenario = run -> run.observe(new SimulatedNetwork.Observer() {
            @Override
            public void sent(long number, Letter letter) {
                sent.add(new Step(letter.src(), (Msg) letter.payload(), run.nowNanos()));
            }

            @Override
            public void received(long number, Letter letter) {
                received.add(new Step(letter.src() + ">" + letter.dest(), (Msg) letter.payload(), run.nowNanos()));
            }
        });
        return new ScenarioRunner<>(cluster, scenario).attempt(new RandomStreams(seed), script, RunLog.plain());
    }

    private List<ScheduledFault> faultsOf(long seed) {
        var attempt = run(seed, Optional.empty());
        assertThat(attempt.failure()).isEmpty();
        return attempt.script().faults();
    }

    private List<Long> guidedSeeds(int max) {
        return LongStream.rangeClosed(1, 200)
                .filter(seed ->
                        ScenarioWorld.draw(cluster, new RandomStreams(seed)).isGuided())
                .limit(max)
                .boxed()
                .toList();
    }

    @Test
    void crashesFollowRareMessagesMoreOftenThanFrequentOnes() {
        cluster.nemesis("kill-process");
        var struck = new ArrayList<Msg>();
        for (long seed : guidedSeeds(20)) {
            for (var fault : faultsOf(seed)) {
                sent.stream()
                        .filter(step -> fault.what().contains(step.node))
                        .filter(step -> step.nanos < fault.fromNanos() && fault.untilNanos() < step.nanos + MILLISECOND)
                        .findFirst()
                        .ifPresent(step -> struck.add(step.message));
            }
        }
        int votes = Collections.frequency(struck, new Msg.Vote());
        assertThat(votes).isGreaterThanOrEqualTo(10).isGreaterThan(struck.size() / 3);
    }

    /** Replaces its file in two steps, so that a crash in between loses it. */
    private static void replaceUnsafely(Storage storage, Set<String> owners, String node) {
        if (storage.list().contains("state")) {
            storage.delete("state");
        }
        storage.sync()
                .andThen(deleted -> {
                    storage.open("state").close();
                    return storage.sync();
                })
                .whenOk(created -> owners.add(node));
    }

    /** Returns how often, in 100 runs, a node starts without a file that it replaces at each start, or else every two seconds. */
    private static long lostFiles(boolean replacesAtStart) {
        var owners = new TreeSet<String>();
        var losses = new AtomicLong();
        Simulation.<Msg, Msg>of(Msg.class, node -> {
                    if (owners.contains(node.nodeId()) && node.storage().list().isEmpty()) {
                        losses.incrementAndGet();
                    }
                    Runnable replace = () -> replaceUnsafely(node.storage(), owners, node.nodeId());
                    if (replacesAtStart) {
                        replace.run();
                    } else {
                        node.timers().every(Duration.ofSeconds(2), new Msg.Beat());
                    }
                    return (event, network) -> replace.run();
                })
                .nodes(3)
                .nemesis("partition", "kill")
                .chaos(Duration.ofSeconds(11))
                .settle(Duration.ZERO)
                .beforeEachRun(seed -> owners.clear())
                .sweep(1_001, 100, run -> {});
        return losses.get();
    }

    @Test
    @EveryCommit
    void crashesInterruptRecoveriesAndReplacementsOfFiles() {
        // Faults that choose among all moments cause 24 and 29.
        assertThat(lostFiles(true)).isGreaterThan(30);
        assertThat(lostFiles(false)).isGreaterThan(40);
    }

    @Test
    void majorityChangesWithoutAGapWhileTheSharedNodeRestarts() {
        cluster.nemesis("partition", "kill");
        int restartedPivots = 0;
        for (long seed : guidedSeeds(30)) {
            var faults = faultsOf(seed);
            var cuts = faults.stream()
                    .filter(fault -> fault.what().contains("minority"))
                    .toList();
            for (int i = 1; i < cuts.size(); i++) {
                var before = cuts.get(i - 1);
                var after = cuts.get(i);
                if (after.fromNanos() - before.untilNanos() < MILLISECOND) {
                    var shared = new ArrayList<>(before.what().subList(2, 4));
                    shared.retainAll(after.what().subList(2, 4));
                    assertThat(shared).hasSize(1);
                    boolean restarts = faults.stream()
                            .anyMatch(fault -> fault.fault().equals("kill")
                                    && fault.what().equals(shared)
                                    && Math.abs(fault.untilNanos() - after.fromNanos()) < MILLISECOND);
                    restartedPivots += restarts ? 1 : 0;
                }
            }
        }
        assertThat(restartedPivots).isPositive();
    }

    @Test
    @EveryCommit
    void participantRestartsWhileTheRestOfItsExchangeIsHeldBack() {
        var shards = Simulation.<Msg, Msg>of(Msg.class, node -> (event, network) -> {
                    if (event instanceof Event.Received(var message) && message.payload() instanceof Msg.Beat) {
                        network.broadcast(new Msg.Vote());
                        network.reply(message.request(), new Msg.Vote());
                    }
                })
                .nodes(3)
                .nemesis("clog", "kill")
                .chaos(Duration.ofSeconds(6))
                .settle(Duration.ZERO);

        assertThat(LongStream.rangeClosed(101, 160)).anyMatch(seed -> restartsDuringEachClog(shards, seed));
        assertThat(LongStream.rangeClosed(1, 60)).noneMatch(seed -> restartsDuringEachClog(shards, seed));
    }

    /** Returns whether a run has many clogs, each of one link and with one restart. */
    private static boolean restartsDuringEachClog(Simulation<Msg, Msg> shards, long seed) {
        Scenario<Msg> requests = run -> {
            var client = run.client();
            run.every(Duration.ofMillis(100), () -> {
                var unused = client.call(run.anyNode(), new Msg.Beat(), Duration.ofSeconds(1));
            });
        };
        var attempt = new ScenarioRunner<>(shards, requests)
                .attempt(new RandomStreams(seed), Optional.empty(), RunLog.plain());
        assertThat(attempt.failure()).isEmpty();
        var faults = attempt.script().faults();
        var clogs = faults.stream()
                .filter(fault -> fault.fault().equals("clog") && fault.untilNanos() != ScheduledFault.END)
                .toList();
        return clogs.size() >= 8
                && clogs.stream()
                        .allMatch(clog -> clog.what().size() == 1
                                && faults.stream()
                                                .filter(kill -> clog.fromNanos() < kill.fromNanos()
                                                        && kill.untilNanos() < clog.untilNanos())
                                                .count()
                                        == 1);
    }

    @Test
    void everyGuidedRunHasFaultsAndOnlyAllowedOnes() {
        cluster.nemesis("loss", "pause");
        assertThat(guidedSeeds(10))
                .hasSize(10)
                .allSatisfy(seed -> assertThat(faultsOf(seed))
                        .extracting(ScheduledFault::fault)
                        .isNotEmpty()
                        .isSubsetOf("loss", "pause"));
    }

    @Test
    void onlySimulationsWithoutAPlanAreGuided() {
        assertThat(guidedSeeds(1)).isNotEmpty();
        cluster.faults(FaultPlan.NONE);
        assertThat(guidedSeeds(1)).isEmpty();
    }

    @Test
    void scriptRepeatsAGuidedRunAlthoughEventsCoincide() {
        cluster.nemesis("all").latency(Latency.constant(Duration.ofNanos(2)));
        for (long seed : guidedSeeds(15)) {
            var script = run(seed, Optional.empty()).script();
            var drawn = List.copyOf(received);
            run(seed, Optional.of(script));
            assertThat(received).as("seed %d", seed).isNotEmpty().isEqualTo(drawn);
        }
    }

    @Test
    void faultOfARouteAffectsOnlyItsTypeOnItsLink() {
        assertThat(arrivalsOfVotes("loss", 0)).startsWith(4_001L);
        assertThat(arrivalsOfVotes("reorder", 1)).startsWith(3_000L, 4_001L);
        assertThat(arrivalsOfVotes("duplicate", 2)).startsWith(2_001L, 3_000L, 4_001L);
    }

    @Test
    void routeWithoutATypeIsRefused() {
        assertThat(follow("loss", "n0>n1").failure().orElseThrow())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("\"n0>n1\"");
    }

    /** Returns the milliseconds at which votes of n0 reach n1, if the first one arrives {@code copies} times. */
    private List<Long> arrivalsOfVotes(String fault, int copies) {
        follow(fault, "n0>n1:other");
        int undisturbed = received.size();
        assertThat(follow(fault, "n0>n1:vote").failure()).isEmpty();
        assertThat(received).hasSize(undisturbed - 1 + copies);
        return received.stream()
                .filter(step -> step.node.equals("n0>n1") && step.message instanceof Msg.Vote)
                .map(step -> step.nanos / MILLISECOND)
                .toList();
    }

    private Attempt follow(String fault, String route) {
        var script =
                ScenarioWorld.draw(cluster.nemesis(fault), new RandomStreams(1)).script();
        var strike = new ScheduledFault(fault, List.of(route), 0, 3_000 * MILLISECOND);
        return run(1, Optional.of(script.withFaults(List.of(strike))));
    }
}
