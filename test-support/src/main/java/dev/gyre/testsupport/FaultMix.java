package dev.gyre.testsupport;

import java.util.List;

/** The faults that a seed passes to a simulation's nemesis. Most mixes stress a case that is rare among all faults. */
public enum FaultMix {
    /** The faults that a user's test has. */
    ALL("all"),
    /** A process ends during a sync, and the power fails while its successor relies on what it has read. */
    UNSYNCED_DATA("kill-process,kill,lost-writes,slow-disk,hung-disk,failed-sync"),
    /** Time passes between two readings of the clock in one step. */
    SLOW_STEPS("all,slow-steps"),
    /** Sessions expire, and retries reach their limits. */
    LONG_OUTAGE("all,long-outage");

    private static final List<FaultMix> MIXES = List.of(values());

    /** Keeps the mix independent of what a test derives from other remainders of the seed. */
    private static final int PRIME = 101;

    private final String names;

    FaultMix(String names) {
        this.names = names;
    }

    /** Returns the mix of a seed. The seeds 1 to 4 have one each. */
    public static FaultMix of(long seed) {
        return MIXES.get(Math.floorMod(seed, PRIME) % MIXES.size());
    }

    /** Returns the arguments for {@code Simulation.nemesis}. */
    public String[] names() {
        return names.split(",", -1);
    }
}
