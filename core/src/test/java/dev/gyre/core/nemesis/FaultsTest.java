package dev.gyre.core.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.RandomStreams;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.SimulatedNode;
import dev.gyre.core.simulation.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that each fault has an effect, and undoes it completely when it ends. */
class FaultsTest implements FaultTarget, SimulatedNetwork.Observer {
    private final Timeline timeline = new Timeline();
    private final Agenda agenda = new Agenda(timeline);
    private final SimulatedNetwork network = new SimulatedNetwork(
            timeline, Latency.constant(Duration.ofMillis(10)), new RandomStreams(1).fork("network"), this);
    private final TreeSet<String> down = new TreeSet<>();
    private final TreeSet<String> paused = new TreeSet<>();
    private List<String> drawn = List.of();
    private int lost;
    private int arrived;

    @Override
    public void received(long number, Letter letter) {
        arrived++;
    }

    @Override
    public void dropped(long number, Letter letter, String reason) {
        lost++;
    }

    @Override
    public List<String> nodes() {
        return List.of("n0", "n1", "n2", "n3", "n4");
    }

    @Override
    public ClusterActivity activity() {
        return new ClusterActivity(timeline, nodes(), node -> OptionalLong.empty());
    }

    @Override
    public SimulatedNetwork network() {
        return network;
    }

    @Override
    public void kill(String node) {
        down.add(node);
    }

    @Override
    public void restart(String node) {
        down.remove(node);
    }

    @Override
    public Agenda agenda() {
        return agenda;
    }

    @Override
    public boolean allows(String fault) {
        return true;
    }

    @Override
    public void wipe(String node) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void pause(String node) {
        paused.add(node);
    }

    @Override
    public void resume(String node) {
        paused.remove(node);
    }

    @Override
    public Optional<SimulatedNode<?, ?>> simulated(String node) {
        return Optional.empty();
    }

    private static FaultType fault(String name) {
        return Faults.named(name).orElseThrow();
    }

    private String begin(FaultType fault, SplittableRandom random) {
        drawn = fault.draw(nodes(), random);
        return fault.inject(this, drawn);
    }

    /** Sends ten messages from each node to each other node within ten milliseconds. */
    private void talk() {
        lost = 0;
        arrived = 0;
        nodes().forEach(node -> network.attach(node, letter -> {}));
        for (int i = 0; i < 10; i++) {
            for (var src : nodes()) {
                for (var dest : nodes()) {
                    if (!src.equals(dest)) {
                        network.send(new Letter(src, dest, "hi", OptionalLong.empty(), OptionalLong.empty(), "hi"));
                    }
                }
            }
        }
        timeline.advanceTo(timeline.nowNanos() + 10_000_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"kill", "pause"})
    void nodesAreStruckAndMendedInEverySize(String name) {
        var sizes = new TreeMap<Integer, Integer>();
        var fault = fault(name);
        var random = new SplittableRandom(1);
        for (int i = 0; i < 400; i++) {
            var description = begin(fault, random);
            var struck = name.equals("kill") ? down : paused;
            assertThat(description).isEqualTo("[" + String.join(" ", struck) + "]");
            sizes.merge(struck.size(), 1, Integer::sum);
            fault.heal(this, drawn);
            assertThat(struck).isEmpty();
        }
        assertThat(sizes.keySet()).containsExactly(1, 2, 3, 5);
        assertThat(sizes.get(1)).isGreaterThan(sizes.get(3));
    }

    @ParameterizedTest
    @ValueSource(strings = {"partition", "one-way", "slow", "clog", "loss", "duplicate"})
    void networkSuffersWhileAFaultOfItLastsAndNotAfterwards(String name) {
        var fault = fault(name);
        var random = new SplittableRandom(3);
        var seen = new ArrayList<Boolean>();
        for (int i = 0; i < 20; i++) {
            begin(fault, random);
            talk();
            seen.add(lost > 0 || arrived != 200);
            fault.heal(this, drawn);
            timeline.advanceTo(timeline.nowNanos() + 1_000_000_000);
            talk();
            assertThat(List.of(lost, arrived)).isEqualTo(List.of(0, 200));
        }
        assertThat(seen).as("whether anything was lost, late or doubled").contains(true);
        assertThat(begin(fault, new SplittableRandom(5))).isEqualTo(begin(fault(name), new SplittableRandom(5)));
    }

    static List<String> allNames() {
        var names = new ArrayList<>(Faults.names());
        names.addAll(Faults.simulatedNames());
        return names;
    }

    @ParameterizedTest
    @MethodSource("allNames")
    void faultIsKnownByItsNameAndEndsHarmlesslyWhenItNeverBegan(String name) {
        assertThat(fault(name).name()).isEqualTo(name);
        fault(name).heal(this, List.of());
        assertThat(down).isEmpty();
    }

    @Test
    void majorityIsMissingForAnIntervalAtMost() {
        long interval = 10_000_000_000L;
        var kinds = List.of(fault("partition"), fault("kill"), fault("pause"), fault("clog"));
        var nemesis = new Nemesis(this, interval, step -> {});
        nemesis.start(kinds, new RandomStreams(1));
        long longest = 0;
        long lostAt = -1;
        while (timeline.runNext(1_000 * interval)) {
            if (MajorityCheck.isLeft(this, List.of(List.copyOf(down), List.copyOf(paused)))) {
                lostAt = -1;
            } else {
                lostAt = lostAt < 0 ? timeline.nowNanos() : lostAt;
                longest = Math.max(longest, timeline.nowNanos() - lostAt);
            }
        }
        assertThat(longest).isBetween(interval / 2, interval);
        assertThat(nemesis.leftMajority()).isTrue();
    }

    @Test
    void slowStartOfTheNodesIsNotTimeWithAMajority() {
        long interval = 10_000_000_000L;
        var nemesis = new Nemesis(this, interval, step -> {});
        timeline.advanceTo(interval);

        nemesis.start(List.of(fault("power")), new RandomStreams(1));

        assertThat(nemesis.leftMajority()).isFalse();
    }

    @Test
    void oneWayCutLeavesTheOtherWay() {
        network.cut("one-way", "n0", "n1");
        talk();
        assertThat(lost).isEqualTo(10);
    }
}
