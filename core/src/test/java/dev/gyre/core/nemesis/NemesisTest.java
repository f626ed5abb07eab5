package dev.gyre.core.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.simulation.RandomStreams;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.SimulatedNode;
import dev.gyre.core.simulation.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class NemesisTest {
    private static final long INTERVAL = 1_000;

    private final Timeline timeline = new Timeline();
    private final List<String> target = new ArrayList<>();
    private final List<Long> times = new ArrayList<>();
    private final Nemesis nemesis =
            new Nemesis(new NoTarget(new Agenda(timeline)), INTERVAL, step -> times.add(timeline.nowNanos()));

    private final class Flood implements FaultType {
        @Override
        public String name() {
            return "flood";
        }

        @Override
        public List<String> draw(List<String> nodes, RandomGenerator random) {
            return List.of(Integer.toString(random.nextInt(1, 10)));
        }

        @Override
        public String inject(FaultTarget any, List<String> what) {
            target.add("begin");
            return "of " + what.getFirst();
        }

        @Override
        public void heal(FaultTarget any, List<String> what) {
            target.add("end");
        }
    }

    private record NoTarget(Agenda agenda) implements FaultTarget {
        @Override
        public List<String> nodes() {
            return List.of();
        }

        @Override
        public ClusterActivity activity() {
            throw new UnsupportedOperationException();
        }

        @Override
        public SimulatedNetwork network() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void kill(String node) {}

        @Override
        public void restart(String node) {}

        @Override
        public boolean allows(String fault) {
            return true;
        }

        @Override
        public void wipe(String node) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void pause(String node) {}

        @Override
        public void resume(String node) {}

        @Override
        public Optional<SimulatedNode<?, ?>> simulated(String node) {
            return Optional.empty();
        }
    }

    @Test
    void faultsBeginAtOnceAndAlternate() {
        start(1);
        assertThat(target).containsExactly("begin");
        assertThat(nemesis.active()).containsKey("flood");

        runUntil(50 * INTERVAL);

        for (int i = 0; i < target.size(); i++) {
            assertThat(target.get(i)).isEqualTo(i % 2 == 0 ? "begin" : "end");
        }
    }

    @Test
    void stepsAreTheIntervalApartOnAverageAndTwiceAtMost() {
        start(1);
        runUntil(1_000 * INTERVAL);

        for (int i = 1; i < times.size(); i++) {
            assertThat(times.get(i) - times.get(i - 1)).isBetween(0L, 2 * INTERVAL);
        }
        assertThat(times.size()).isBetween(900, 1_100);
    }

    @Test
    void stoppingRepairsWhatIsBrokenAndThenRests() {
        start(1);
        nemesis.stop();
        assertThat(target).containsExactly("begin", "end");
        assertThat(nemesis.active()).isEmpty();

        runUntil(10 * INTERVAL);
        assertThat(target).hasSize(2);
    }

    @Test
    void stoppingInACalmRepairsNothing() {
        start(1);
        while (!nemesis.active().isEmpty()) {
            timeline.advanceTo(timeline.nextNanos().orElseThrow());
        }
        nemesis.stop();

        assertThat(target).containsExactly("begin", "end");
    }

    @Test
    void theSeedFixesTheTimes() {
        start(5);
        runUntil(20 * INTERVAL);
        var first = List.copyOf(times);

        var again = new ArrayList<Long>();
        var other = new Timeline();
        new Nemesis(new NoTarget(new Agenda(other)), INTERVAL, step -> again.add(other.nowNanos()))
                .start(List.of(new Flood()), new RandomStreams(5));
        other.advanceTo(0);
        while (other.nextNanos().orElseThrow() <= 20 * INTERVAL) {
            other.advanceTo(other.nextNanos().orElseThrow());
        }

        assertThat(again).isEqualTo(first);
    }

    private void start(long seed) {
        nemesis.start(List.of(new Flood()), new RandomStreams(seed));
    }

    private void runUntil(long nanos) {
        while (timeline.nextNanos().isPresent() && timeline.nextNanos().getAsLong() <= nanos) {
            timeline.advanceTo(timeline.nextNanos().getAsLong());
        }
    }
}
