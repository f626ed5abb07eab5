package dev.gyre.core.nemesis;

import dev.gyre.core.harness.Draws;
import dev.gyre.core.simulation.Outage;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** A fault that takes one node out of service, chosen by what the node is doing. Its target has the form {@code n0:isolated}. */
public abstract sealed class OutageFault implements FaultType {
    private static final double ROUND_TRIP_NANOS = 1e6;
    private static final double SHORT_ELECTION_NANOS = 3e8;
    private static final double LONG_ELECTION_NANOS = 6e9;

    /** The outages that processes can suffer too. */
    static final List<Outage> ANYWHERE = List.copyOf(EnumSet.complementOf(EnumSet.of(Outage.DISK_HUNG)));

    /** Aims at the leader, usually for long enough that another is elected. */
    static final class AtLeader extends OutageFault {
        @Override
        public String name() {
            return "leader";
        }

        @Override
        public void aim(FaultTarget target, RandomGenerator random, Consumer<List<String>> strike) {
            strike.accept(
                    draw(target.activity().leader().map(List::of).orElse(target.nodes()), target.outages(), random));
        }

        @Override
        public long activeNanos(long intervalNanos, RandomGenerator random) {
            return (long) Draws.logUniform(
                    random, SHORT_ELECTION_NANOS, Math.max(LONG_ELECTION_NANOS, (double) intervalNanos));
        }
    }

    /** Aims at a node right after it has sent a message, and often ends before the next step of the protocol. */
    static final class Ambush extends OutageFault {
        @Override
        public String name() {
            return "ambush";
        }

        @Override
        public void aim(FaultTarget target, RandomGenerator random, Consumer<List<String>> strike) {
            target.activity()
                    .ambush(
                            random,
                            node -> strike.accept(
                                    random.nextBoolean() && target.outages().contains(Outage.CRASHED)
                                            ? target(node, Outage.CRASHED)
                                            : draw(List.of(node), target.outages(), random)));
        }

        @Override
        public long activeNanos(long intervalNanos, RandomGenerator random) {
            return (long) Draws.logUniform(random, ROUND_TRIP_NANOS, LONG_ELECTION_NANOS);
        }
    }

    @Override
    public List<String> draw(List<String> nodes, RandomGenerator random) {
        return draw(nodes, ANYWHERE, random);
    }

    static List<String> draw(List<String> nodes, List<Outage> outages, RandomGenerator random) {
        return target(Draws.oneOf(random, nodes), Draws.oneOf(random, outages));
    }

    /** Often strikes again at once, so that the next victim fails before it has repaired what the last one left behind. */
    @Override
    public long healedNanos(long intervalNanos, RandomGenerator random) {
        return random.nextBoolean() ? 1 : FaultType.super.healedNanos(intervalNanos, random);
    }

    static List<String> target(String node, Outage outage) {
        return List.of(node + FaultArguments.SEPARATOR + outage.label());
    }

    @Override
    public String inject(FaultTarget target, List<String> what) {
        var parts = parts(what);
        FaultArguments.checkNodes(name(), List.of(parts.getFirst()), target.nodes());
        target.activity().struck(parts.getFirst());
        begin(target, parts.getFirst(), outage(parts.getLast()));
        return parts.getFirst() + " is " + parts.getLast();
    }

    /** Takes a node out of service. */
    public static void begin(FaultTarget target, String node, Outage outage) {
        target.network().cutOff(outage, node, target.nodes());
        if (outage.pauses()) {
            target.pause(node);
        } else if (outage == Outage.CRASHED) {
            target.kill(node);
        } else if (outage == Outage.DISK_HUNG) {
            target.simulated(node).ifPresent(simulated -> simulated.hangDisk(true));
        }
    }

    @Override
    public void heal(FaultTarget target, List<String> what) {
        what.stream()
                .map(List::of)
                .map(this::parts)
                .forEach(parts -> end(target, parts.getFirst(), outage(parts.getLast())));
    }

    /** Puts a node back into service. */
    public static void end(FaultTarget target, String node, Outage outage) {
        // The node resumes while it is still cut off, so it acts on the requests that have waited before it hears any
        // news.
        if (outage.pauses()) {
            target.resume(node);
        } else if (outage == Outage.CRASHED) {
            target.restart(node);
        } else if (outage == Outage.DISK_HUNG) {
            target.simulated(node).ifPresent(simulated -> simulated.hangDisk(false));
        }
        target.network().reconnect(outage, node);
    }

    @Override
    public List<String> stopped(List<String> what) {
        return List.of(parts(what).getFirst());
    }

    private List<String> parts(List<String> what) {
        return FaultArguments.parts(name(), what, "n0:isolated");
    }

    private Outage outage(String label) {
        return Stream.of(Outage.values())
                .filter(outage -> outage.label().equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the fault " + name() + " has the unknown outage \""
                        + label + "\"; valid ones are "
                        + Stream.of(Outage.values()).map(Outage::label).toList()));
    }
}
