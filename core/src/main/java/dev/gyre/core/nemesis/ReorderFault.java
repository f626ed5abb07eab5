package dev.gyre.core.nemesis;

import dev.gyre.core.harness.Draws;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/** Delays some messages between nodes, so that later ones overtake them. Its target is a fraction and a delay in milliseconds. */
final class ReorderFault implements FaultType {
    private static final double MIN_SHARE = 0.05;
    private static final double MAX_SHARE = 0.5;
    private static final double MIN_MILLIS = 10;
    private static final double MAX_MILLIS = 2_000;

    @Override
    public String name() {
        return Faults.REORDER;
    }

    @Override
    public List<String> draw(List<String> nodes, RandomGenerator random) {
        return List.of(random.nextDouble(MIN_SHARE, MAX_SHARE)
                + FaultArguments.SEPARATOR
                + (long) Draws.logUniform(random, MIN_MILLIS, MAX_MILLIS));
    }

    @Override
    public String inject(FaultTarget target, List<String> what) {
        var parts = FaultArguments.parts(name(), what, "0.2:500");
        double share = FaultArguments.number(name(), parts.getFirst());
        var delay = Duration.ofMillis((long) FaultArguments.number(name(), parts.getLast()));
        target.network().reorder(share, delay.toNanos());
        return "of " + Math.round(share * 100) + " % of messages between nodes, by up to " + delay.toMillis() + " ms";
    }

    @Override
    public void heal(FaultTarget target, List<String> what) {
        target.network().reorder(0, 0);
    }
}
