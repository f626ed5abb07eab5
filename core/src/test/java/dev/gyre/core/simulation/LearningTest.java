package dev.gyre.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Service;
import dev.gyre.core.harness.Lineage;
import dev.gyre.core.search.Sweep;
import dev.gyre.testsupport.EveryCommit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests the stable random numbers of simulations, the seeds that continue a run, and the search that uses them. */
@EveryCommit
class LearningTest {
    private static final Duration TICK = Duration.ofMillis(250);
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final int SEARCH_SEEDS = 5_000;
    private static final Scenario<Msg> IDLE = run -> {};

    sealed interface Msg {
        record Poke() implements Msg {}

        record Ping() implements Msg {}
    }

    record Tick() {}

    /** Pings a peer at each tick, and for each request. */
    static final class Pinger implements Service<Msg, Tick> {
        Pinger(NodeContext<Msg, Tick> node) {
            node.timers().every(TICK, new Tick());
        }

        @Override
        public void step(Event<Msg, Tick> event, Network<Msg> network) {
            if (event instanceof Event.Signal
                    || (event instanceof Event.Received(var message) && message.payload() instanceof Msg.Poke)) {
                network.broadcast(new Msg.Ping());
            }
        }
    }

    /** Fails after four events, each of which occurs in one of 20 runs. About four million runs have all four once. */
    static final class Ratchet implements Service<Msg, Tick> {
        private enum Stage {
            NONE,
            FIRST,
            SECOND,
            THIRD
        }

        private final NodeContext<Msg, Tick> node;
        private Stage stage = Stage.NONE;

        Ratchet(NodeContext<Msg, Tick> node) {
            this.node = node;
            node.timers().every(TICK, new Tick());
        }

        @Override
        public void step(Event<Msg, Tick> event, Network<Msg> network) {
            if (node.nowNanos() < 10 * SECOND_NANOS && node.random().nextInt(800) == 0) {
                stage = switch (stage) {
                    case NONE -> Stage.FIRST;
                    case FIRST -> Stage.SECOND;
                    case SECOND -> Stage.THIRD;
                    case THIRD -> throw new AssertionError("the last stage");
                };
            }
        }
    }

    private static <S> Simulation<Msg, S> quiet(Simulation<Msg, S> simulation) {
        return simulation
                .faults(FaultPlan.NONE)
                .latency(Latency.exponential(Duration.ofMillis(5)))
                .chaos(Duration.ofSeconds(10))
                .settle(Duration.ZERO);
    }

    private static Simulation<Msg, Tick> pingers() {
        return quiet(Simulation.of(Msg.class, Pinger::new));
    }

    private static Simulation<Msg, Tick> ratchet() {
        return quiet(Simulation.of(Msg.class, Ratchet::new)).nodes(1);
    }

    /** Returns the times at which messages arrive. */
    private static List<Long> arrivals(long seed, Scenario<Msg> scenario) {
        var times = new ArrayList<Long>();
        pingers().run(seed, run -> {
            run.observe(new SimulatedNetwork.Observer() {
                @Override
                public void received(long number, Letter letter) {
                    times.add(run.nowNanos());
                }
            });
            scenario.play(run);
        });
        return times;
    }

    private static List<Long> between(List<Long> times, long fromNanos, long untilNanos) {
        return times.stream()
                .filter(time -> time >= fromNanos && time < untilNanos)
                .toList();
    }

    private static Optional<Long> search(boolean learns, int threads, int seeds, Consumer<Long> onPassed) {
        var runner = new ScenarioRunner<>(ratchet(), IDLE);
        var sweep = new Sweep<Attempt>(
                (seed, purpose) -> runner.run(seed, false, learns, false),
                index -> 1L + index,
                new Sweep.Length(1, seeds, Long.MAX_VALUE),
                0);
        if (learns) {
            sweep.learn();
        }
        return sweep.runInParallel(threads, seed -> onPassed.accept(seed.number()))
                .map(Sweep.Seed::number);
    }

    @Test
    void requestDoesNotChangeTheLatenciesOfLaterMessages() {
        for (long seed = 1; seed <= 20; seed++) {
            var plain = arrivals(seed, IDLE);
            var poked = arrivals(
                    seed,
                    run -> run.after(Duration.ofMillis(600), () -> {
                        var unused = run.client().call("n0", new Msg.Poke(), TICK);
                    }));

            assertThat(poked).hasSizeGreaterThan(plain.size());
            assertThat(between(poked, SECOND_NANOS, 10 * SECOND_NANOS))
                    .isNotEmpty()
                    .isEqualTo(between(plain, SECOND_NANOS, 10 * SECOND_NANOS));
        }
    }

    @Test
    void continuationIsTheSameRunUntilItsBranchAndThenAnother() {
        long branchNanos = 4 * SECOND_NANOS;
        var parent = arrivals(7, IDLE);
        var child = arrivals(Lineage.of(7).branch(branchNanos, 1), IDLE);
        var sibling = arrivals(Lineage.of(7).branch(branchNanos, 2), IDLE);
        var later = arrivals(Lineage.of(7).branch(branchNanos + 1, 1), IDLE);

        assertThat(between(child, 0, branchNanos)).isNotEmpty().isEqualTo(between(parent, 0, branchNanos));
        assertThat(between(child, branchNanos + SECOND_NANOS, Long.MAX_VALUE))
                .doesNotContainAnyElementsOf(parent)
                .doesNotContainAnyElementsOf(sibling)
                .doesNotContainAnyElementsOf(later);
    }

    @Test
    void guidedContinuationFollowsItsScriptExactly() {
        var runner = new ScenarioRunner<>(
                Simulation.of(Msg.class, Pinger::new).nemesis("all").chaos(Duration.ofSeconds(8)), IDLE);
        for (long root = 1_001; root <= 1_060; root++) {
            long seed = Lineage.of(Lineage.of(root).branch(2 * SECOND_NANOS, 1)).branch(3 * SECOND_NANOS, 1);

            var drawn = runner.run(seed, false, true, false);
            var followed = runner.attempt(new RandomStreams(seed), Optional.of(drawn.script()), RunLog.plain());

            assertThat(drawn.reached()).isNotEmpty();
            assertThat(followed.log().trace().hash())
                    .as("seed %d", seed)
                    .isEqualTo(drawn.log().trace().hash());
        }
    }

    @Test
    void searchThatLearnsReachesADeepStateAndItsSeedReplays() {
        assertThat(search(false, 1, SEARCH_SEEDS, seed -> {})).isEmpty();

        long failing = search(true, 1, SEARCH_SEEDS, seed -> {}).orElseThrow();

        assertThatExceptionOfType(SimulationFailure.class)
                .isThrownBy(() -> ratchet().run(failing, IDLE))
                .withMessageContaining("the last stage");
    }

    @Test
    void choicesOfASearchDoNotDependOnItsThreads() {
        var alone = new ArrayList<Long>();
        var together = new ArrayList<Long>();

        assertThat(search(true, 1, 500, alone::add)).isEqualTo(search(true, 16, 500, together::add));

        assertThat(together).isEqualTo(alone).doesNotHaveDuplicates().anyMatch(seed -> seed > SEARCH_SEEDS);
    }

    @Test
    void sweepWithABudgetRunsItsSeedsAndThenSearches() {
        var seeds = new ArrayList<Long>();
        var simulation = ratchet().repeatEvery(0).beforeEachRun(seeds::add).budget(Duration.ofMinutes(2));

        assertThatExceptionOfType(SimulationFailure.class)
                .isThrownBy(() -> simulation.sweep(1, 200, IDLE))
                .satisfies(failure ->
                        assertThat(Lineage.of(failure.seed()).branches()).isNotEmpty());

        assertThat(seeds.subList(0, 201))
                .isEqualTo(LongStream.rangeClosed(1, 201).boxed().toList());
        assertThatIllegalArgumentException().isThrownBy(() -> simulation.budget(Duration.ofSeconds(-1)));
    }
}
