package dev.gyre.raft.core;

import java.util.OptionalDouble;

/**
 * The tuning parameters of a Raft group. Use the same settings on all nodes; only {@link Timing#priority} is meant to
 * differ. To change some of them, combine your values with the defaults:
 *
 * <pre>{@code
 * var timing = Timing.of(Duration.ofSeconds(2), Duration.ofSeconds(4), Duration.ofMillis(400));
 * var settings = new RaftSettings(timing, Limits.defaults(), Compaction.defaults(), OptionalDouble.empty());
 * }</pre>
 *
 * @param timing the election timeout and the heartbeat interval
 * @param limits the bounds on entries and on pending work
 * @param compaction when snapshots are taken
 * @param leaseDrift if present, enables leader leases: the leader serves reads without a round of heartbeats for a
 *     short time after each one (thesis §6.4.1). The value is the fraction by which the leader's clock may run slower
 *     than that of another node, at least 0 and less than 1. A larger drift can cause stale reads. Set it on all nodes
 *     or on none
 */
public record RaftSettings(Timing timing, Limits limits, Compaction compaction, OptionalDouble leaseDrift) {
    /** Shared, because each step of each group reads its settings. */
    private static final RaftSettings DEFAULTS =
            new RaftSettings(Timing.defaults(), Limits.defaults(), Compaction.defaults(), OptionalDouble.empty());

    /**
     * Validates the settings.
     *
     * @throws IllegalArgumentException if {@code leaseDrift} is out of range
     */
    public RaftSettings {
        if (leaseDrift.isPresent() && !(leaseDrift.getAsDouble() >= 0 && leaseDrift.getAsDouble() < 1)) {
            throw new IllegalArgumentException(
                    "leaseDrift is " + leaseDrift.getAsDouble() + ": must be at least 0 and less than 1");
        }
    }

    /** Returns the default timing, limits and compaction, without leases. */
    public static RaftSettings defaults() {
        return DEFAULTS;
    }
}
