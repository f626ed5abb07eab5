package dev.gyre.core.nemesis;

import dev.gyre.core.harness.Draws;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Sets a simulated node's time of day back by up to ten minutes, and later corrects it. Its target has the form {@code n0:-800}. */
final class WallClockFault implements FaultType {
    private static final double MIN_MILLIS = 50;
    private static final double MAX_MILLIS = 600_000;

    @Override
    public String name() {
        return Faults.WALL_CLOCK;
    }

    @Override
    public List<String> draw(List<String> nodes, RandomGenerator random) {
        return target(Draws.oneOf(random, nodes), random);
    }

    /** Prefers the leader and a node that was just cut off, because their clocks decide whether a lease has expired. */
    @Override
    public void aim(FaultTarget target, RandomGenerator random, Consumer<List<String>> strike) {
        var activity = target.activity();
        var suspect = Draws.oneOf(random, List.of(activity.leader(), activity.lastVictim(), Optional.<String>empty()));
        strike.accept(draw(suspect.map(List::of).orElse(target.nodes()), random));
    }

    static List<String> target(String node, RandomGenerator random) {
        return List.of(node + FaultArguments.SEPARATOR + -(long) Draws.logUniform(random, MIN_MILLIS, MAX_MILLIS));
    }

    @Override
    public String inject(FaultTarget target, List<String> what) {
        var parts = FaultArguments.parts(name(), what, "n0:-800");
        FaultArguments.checkNodes(name(), List.of(parts.getFirst()), target.nodes());
        var offset = Duration.ofMillis((long) FaultArguments.number(name(), parts.getLast()));
        target.simulated(parts.getFirst()).ifPresent(node -> node.offsetWallClock(offset));
        return "of " + parts.getFirst() + ": " + offset.toMillis() + " ms";
    }

    @Override
    public void heal(FaultTarget target, List<String> what) {
        for (var clock : what) {
            target.simulated(clock.split(FaultArguments.SEPARATOR, -1)[0])
                    .ifPresent(node -> node.offsetWallClock(Duration.ZERO));
        }
    }
}
