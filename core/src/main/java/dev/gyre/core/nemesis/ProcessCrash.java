package dev.gyre.core.nemesis;

import dev.gyre.core.harness.Draws;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Ends the process of a simulated node while its machine keeps running, and soon restarts it, as a supervisor would.
 * What the node has not synced stays readable, until the power fails.
 */
final class ProcessCrash implements FaultType {
    private static final double MIN_NANOS = 1e6;
    private static final double MAX_NANOS = 2e9;

    @Override
    public String name() {
        return Faults.KILL_PROCESS;
    }

    @Override
    public List<String> draw(List<String> nodes, RandomGenerator random) {
        return List.of(Draws.oneOf(random, nodes));
    }

    @Override
    public long activeNanos(long intervalNanos, RandomGenerator random) {
        return (long) Draws.logUniform(random, MIN_NANOS, MAX_NANOS);
    }

    @Override
    public String inject(FaultTarget target, List<String> what) {
        FaultArguments.checkNodes(name(), what, target.nodes());
        what.forEach(target::killProcess);
        return FaultArguments.group(what);
    }

    @Override
    public void heal(FaultTarget target, List<String> what) {
        what.forEach(target::restart);
    }

    @Override
    public List<String> stopped(List<String> what) {
        return what;
    }
}
