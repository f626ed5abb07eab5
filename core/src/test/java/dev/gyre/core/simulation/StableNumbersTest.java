package dev.gyre.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Service;
import dev.gyre.testsupport.EveryCommit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the stable random numbers of simulations, and the scripts and sweeps that use them. */
@EveryCommit
class StableNumbersTest {
    private static final Duration TICK = Duration.ofMillis(250);
    private static final long SECOND_NANOS = 1_000_000_000L;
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
    void guidedRunFollowsItsScriptExactly() {
        var runner = new ScenarioRunner<>(Simulation.of(Msg.class, Pinger::new).chaos(Duration.ofSeconds(8)), IDLE);
        for (long seed = 1_001; seed <= 1_060; seed++) {
            var drawn = runner.run(seed, false, false);
            var followed = runner.attempt(new RandomStreams(seed), Optional.of(drawn.script()), RunLog.plain());

            assertThat(followed.log().trace().hash())
                    .as("seed %d", seed)
                    .isEqualTo(drawn.log().trace().hash());
        }
    }

    @Test
    void sweepWithABudgetRunsItsSeedsAndThenTheNextOnes() {
        var seeds = new ArrayList<Long>();
        var simulation = pingers().repeatEvery(0).beforeEachRun(seeds::add).budget(Duration.ofMinutes(2));

        assertThatExceptionOfType(SimulationFailure.class)
                .isThrownBy(() -> simulation.sweep(
                        1, 3, run -> assertThat(seeds.getLast()).isLessThan(7)))
                .satisfies(failure -> assertThat(failure.seed()).isEqualTo(7));

        assertThat(seeds).startsWith(1L, 2L, 3L, 4L, 5L, 6L, 7L);
        assertThatIllegalArgumentException().isThrownBy(() -> simulation.budget(Duration.ofSeconds(-1)));
    }
}
