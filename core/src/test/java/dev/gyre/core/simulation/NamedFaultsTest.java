package dev.gyre.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.Event;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Slow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests scenarios whose worlds and faults are drawn as those of workloads are. */
class NamedFaultsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    public record Ping() {}

    private final Simulation<Ping, Void> idle = Simulation.of(Ping.class, node -> (event, network) -> {});

    /** Returns nodes that ping each other, and fail if a peer has been silent for longer than {@code patience}. */
    private static Simulation<Ping, String> impatient(Duration patience) {
        return Simulation.of(Ping.class, node -> {
            var heardNanos = new TreeMap<String, Long>();
            node.timers().every(SECOND, "ping");
            return (event, network) -> {
                if (event instanceof Event.Received(var message)) {
                    long silentNanos = node.nowNanos() - heardNanos.getOrDefault(message.src(), node.nowNanos());
                    if (silentNanos > patience.toNanos()) {
                        throw new IllegalStateException("evicted");
                    }
                    heardNanos.put(message.src(), node.nowNanos());
                } else {
                    network.broadcast(new Ping());
                }
            };
        });
    }

    @Test
    void seedsDrawTheNumberOfNodesUnlessItIsSet() {
        var counts = new TreeSet<Integer>();
        idle.nemesis().sweep(1, 30, run -> counts.add(run.nodeIds().size()));
        assertThat(counts).containsExactly(3, 4, 5);

        counts.clear();
        idle.nodes(2).sweep(1, 30, run -> counts.add(run.nodeIds().size()));
        assertThat(counts).containsExactly(2);
    }

    @Test
    void onlyTheNamedFaultsOccur() {
        var summaries = new ArrayList<SweepSummary>();
        idle.nemesis("kill", "clog").onSummary(summaries::add).sweep(1, 20, run -> {});

        var summary = summaries.getFirst();
        assertThat(List.of("kill", "kill-process", "clog")).allMatch(fault -> summary.injectionsOf(fault) > 0);
        assertThat(summary.injectionsOf("pause")).isZero();
    }

    @Test
    void unknownFaultIsRefused() {
        assertThatThrownBy(() -> idle.nemesis("partitions").run(1, run -> {}))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("partitions");
    }

    @Test
    @EveryCommit
    void someSeedsHaveAPartitionOfMinutesUnlessTheChaosPhaseIsSet() {
        var cluster = impatient(Duration.ofMinutes(1)).nemesis("partition");

        assertThatThrownBy(() -> cluster.test(run -> {}))
                .hasRootCauseMessage("evicted")
                .hasMessageContainingAll("long-outage", "2 fault steps");
        cluster.chaos(Duration.ofSeconds(30)).test(run -> {});
    }

    @Test
    @Slow
    void hoursPassAtABoundedCostIfNodesMayBePaused() {
        var cluster = impatient(Duration.ofHours(5));

        assertThatThrownBy(() -> cluster.nemesis("pause", "long-outage").sweep(1, 50, run -> {}))
                .hasRootCauseMessage("evicted")
                .isInstanceOfSatisfying(
                        SimulationFailure.class,
                        failure -> assertThat(cluster.nemesis("long-outage")
                                        .run(failure.seed(), run -> {})
                                        .events())
                                .isBetween(50_000L, 150_000L));
    }

    @Test
    void longOutagePostponesActionsWithoutAddingOrDroppingAny() {
        var times = new ArrayList<Long>();
        idle.nemesis("long-outage").run(1, run -> run.every(SECOND, () -> times.add(run.nowNanos())));

        assertThat(times).hasSize(30).doesNotHaveDuplicates();
        assertThat(times.getFirst()).isEqualTo(SECOND.toNanos());
        assertThat(times.getLast())
                .isGreaterThanOrEqualTo(Duration.ofSeconds(90).toNanos());
    }

    @Test
    @EveryCommit
    void scriptRepeatsItsRunExactly() {
        var runner = new ScenarioRunner<>(impatient(Duration.ofDays(9)).nemesis("all"), run -> {
            var client = run.client();
            run.every(SECOND, () -> client.call(run.anyNode(), new Ping(), SECOND));
        });
        for (long seed = 1; seed <= 60; seed++) {
            var drawn = runner.run(seed, true, false);
            var followed = runner.attempt(new RandomStreams(seed), Optional.of(drawn.script()), RunLog.transcribed());

            assertThat(drawn.failure()).isEmpty();
            assertThat(messages(followed)).as("seed %d", seed).isNotEmpty().isEqualTo(messages(drawn));
        }
    }

    private static List<String> messages(Attempt attempt) {
        return attempt.transcript().orElseThrow().lines().stream()
                .filter(line -> line.contains(" ping"))
                .toList();
    }
}
