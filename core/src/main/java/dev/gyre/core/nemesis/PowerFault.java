package dev.gyre.core.nemesis;

import dev.gyre.core.harness.Draws;
import dev.gyre.core.simulation.Outage;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Cuts the power of several nodes at once, usually of all, for a short time. A variant stalls their disks first, so that
 * whatever they acknowledge without waiting for a sync is lost. Otherwise the power would have to fail within the half millisecond
 * that a sync takes.
 *
 * @param name the name of the fault
 * @param losesWrites whether the disks of the targets stall while the fault is active, and their power is cut for an instant
 *     when it ends
 */
record PowerFault(String name, boolean losesWrites) implements FaultType {
    private static final double MIN_NANOS = 1e7;
    private static final double MAX_NANOS = 2e9;

    @Override
    public List<String> draw(List<String> nodes, RandomGenerator random) {
        return losesWrites && random.nextBoolean() ? NodeFault.drawNodes(nodes, random) : nodes;
    }

    @Override
    public long activeNanos(long intervalNanos, RandomGenerator random) {
        return (long) Draws.logUniform(random, MIN_NANOS, MAX_NANOS);
    }

    @Override
    public String inject(FaultTarget target, List<String> what) {
        FaultArguments.checkNodes(name, what, target.nodes());
        what.forEach(node -> OutageFault.begin(target, node, losesWrites ? Outage.DISK_HUNG : Outage.CRASHED));
        return FaultArguments.group(what);
    }

    @Override
    public void heal(FaultTarget target, List<String> what) {
        if (losesWrites) {
            what.forEach(target::kill);
            what.forEach(node -> target.simulated(node).ifPresent(simulated -> simulated.hangDisk(false)));
        }
        what.forEach(target::restart);
    }

    @Override
    public List<String> stopped(List<String> what) {
        return what;
    }
}
