package dev.gyre.core.nemesis;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;

/** Makes a simulated node's clock jump ahead by up to five seconds, and run up to 5 % fast or slow. */
final class ClockFault implements FaultType {
    private static final int JUMP_MAX_MILLIS = 5_000;
    private static final double DRIFT_MAX = 0.05;

    @Override
    public String name() {
        return "clock";
    }

    @Override
    public List<String> draw(List<String> nodes, RandomGenerator random) {
        var node = nodes.get(random.nextInt(nodes.size()));
        int jumpMillis = random.nextInt(JUMP_MAX_MILLIS + 1);
        double rate = 1 + (2 * random.nextDouble() - 1) * DRIFT_MAX;
        return target(node, jumpMillis, rate);
    }

    static List<String> target(String node, long jumpMillis, double rate) {
        return List.of(node + FaultArguments.SEPARATOR + jumpMillis + FaultArguments.SEPARATOR + rate);
    }

    @Override
    public String inject(FaultTarget target, List<String> what) {
        var parts = FaultArguments.parts(name(), what, "n0:1200:1.03");
        FaultArguments.checkNodes(name(), List.of(parts.get(0)), target.nodes());
        var victim = parts.get(0);
        var jump = Duration.ofMillis((long) FaultArguments.number(name(), parts.get(1)));
        double rate = FaultArguments.number(name(), parts.get(2));
        target.simulated(victim).ifPresent(node -> node.skew(jump, rate));
        return String.format(Locale.ROOT, "of %s: %d ms ahead, rate %.3f", victim, jump.toMillis(), rate);
    }

    @Override
    public void heal(FaultTarget target, List<String> what) {
        for (var clock : what) {
            target.simulated(clock.split(FaultArguments.SEPARATOR, -1)[0])
                    .ifPresent(node -> node.skew(Duration.ZERO, 1));
        }
    }
}
