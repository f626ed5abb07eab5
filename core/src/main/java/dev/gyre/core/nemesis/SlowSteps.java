package dev.gyre.core.nemesis;

import dev.gyre.core.harness.Draws;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/** Makes the steps of a simulated node take time. Its target is the node and the longest step in milliseconds. */
final class SlowSteps implements FaultType {
    private static final double MIN_MILLIS = 1;
    private static final double MAX_MILLIS = 3_000;

    @Override
    public String name() {
        return Faults.SLOW_STEPS;
    }

    @Override
    public List<String> draw(List<String> nodes, RandomGenerator random) {
        return List.of(Draws.oneOf(random, nodes)
                + FaultArguments.SEPARATOR
                + (long) Draws.logUniform(random, MIN_MILLIS, MAX_MILLIS));
    }

    @Override
    public String inject(FaultTarget target, List<String> what) {
        var parts = parts(what);
        FaultArguments.checkNodes(name(), List.of(parts.getFirst()), target.nodes());
        var longest = Duration.ofMillis((long) FaultArguments.number(name(), parts.getLast()));
        target.simulated(parts.getFirst()).ifPresent(node -> node.slowSteps(longest));
        return "of " + parts.getFirst() + ": up to " + longest.toMillis() + " ms";
    }

    @Override
    public void heal(FaultTarget target, List<String> what) {
        for (var slowed : what) {
            target.simulated(parts(List.of(slowed)).getFirst()).ifPresent(node -> node.slowSteps(Duration.ZERO));
        }
    }

    private List<String> parts(List<String> what) {
        return FaultArguments.parts(name(), what, "n0:200");
    }
}
