package dev.gyre.core.simulation;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The kinds of {@link ExtraFault} that a simulation can generate from a seed. Most extend a basic {@link FaultKind}, and by
 * default occur only if that is allowed.
 *
 * @see Simulation#extraFaults(Set)
 * @since 0.3.0
 */
public enum ExtraFaultKind {
    /** All nodes lose power at once, often after their syncs have stalled. This extends {@link FaultKind#CRASH}. */
    POWER_LOSS,
    /**
     * The current leader suffers an {@link Outage} that consists of allowed basic kinds, such as a pause together with a
     * partition. If there is none, it is isolated. This extends {@link FaultKind#PARTITION}.
     */
    LEADER,
    /** Up to half of the messages between nodes are delayed by up to 2 seconds. This extends {@link FaultKind#SLOW_LINK}. */
    REORDERING,
    /** Some links carry only 4 kB per second. This extends {@link FaultKind#SLOW_LINK}. */
    NARROW_LINK,
    /** A node's time of day is set back by up to 10 minutes, and is corrected later. This extends {@link FaultKind#CLOCK}. */
    WALL_CLOCK,
    /** The monotonic clock of a node gets a new origin when the node restarts. This extends {@link FaultKind#CLOCK}. */
    RESTARTING_CLOCK,
    /** The syncs of some nodes do not complete for a while. This extends {@link FaultKind#SLOW_DISK}. */
    HUNG_DISK,
    /** The {@linkplain dev.gyre.core.SimulationHooks#fault fault points} that the service declares fire at random. */
    FAULT_POINTS;

    /** Returns the kinds that extend one of the given basic kinds, and the fault points unless there is none. */
    static Set<ExtraFaultKind> extending(Set<FaultKind> basic) {
        var kinds = EnumSet.allOf(ExtraFaultKind.class);
        kinds.removeIf(kind -> !kind.extendsOneOf(basic));
        return kinds;
    }

    /** Returns whether this kind often keeps a cluster from serving, so that it can fail a test that expects much progress. */
    boolean slowsProgress() {
        return this == LEADER || this == REORDERING || this == NARROW_LINK || this == HUNG_DISK;
    }

    /** Returns the names of the nemesis's faults that implement this kind. */
    List<String> faultNames() {
        return switch (this) {
            case POWER_LOSS -> List.of("power", "lost-writes");
            case LEADER -> List.of("leader");
            case REORDERING -> List.of("reorder");
            case NARROW_LINK -> List.of("narrow");
            case WALL_CLOCK -> List.of("wall-clock");
            case RESTARTING_CLOCK -> List.of();
            case HUNG_DISK -> List.of("hung-disk");
            case FAULT_POINTS -> List.of("fault-points");
        };
    }

    private boolean extendsOneOf(Set<FaultKind> basic) {
        return switch (this) {
            case POWER_LOSS -> basic.contains(FaultKind.CRASH);
            case LEADER -> basic.contains(FaultKind.PARTITION);
            case REORDERING, NARROW_LINK -> basic.contains(FaultKind.SLOW_LINK);
            case WALL_CLOCK, RESTARTING_CLOCK -> basic.contains(FaultKind.CLOCK);
            case HUNG_DISK -> basic.contains(FaultKind.SLOW_DISK);
            case FAULT_POINTS -> !basic.isEmpty();
        };
    }
}
