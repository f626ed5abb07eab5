package dev.gyre.raft.core;

import java.time.Duration;
import java.util.OptionalDouble;
import java.util.random.RandomGenerator;

/**
 * The parameters of one simulated run. They are drawn from its seed, so that only some runs lose messages and only some
 * have crashes.
 *
 * @param crashMillis the time between crashes or restarts; 0 for none
 * @param killsLeaders whether a leader crashes soon after it is elected, as in figure 3.7 of the thesis
 * @param maxBatchBytes the batch size limit; with a small one, entries are sent one by one
 * @param churn whether members are added and removed
 * @param chaosMillis how long faults are injected
 * @param rots whether disks lose synced data while their node is down
 */
record Plan(
        int nodes,
        double loss,
        double duplication,
        int maxDelayMillis,
        int maxDiskMillis,
        int maxBatchBytes,
        int crashMillis,
        boolean killsLeaders,
        boolean partitions,
        boolean churn,
        boolean leases,
        int chaosMillis,
        boolean rots) {
    static final long MILLI = 1_000_000L;

    /** The maximum relative clock drift in runs with leases. */
    static final double DRIFT = 0.05;

    /** Draws a plan. A quarter of the runs crash new leaders, a quarter use leases, and the rest mix everything. */
    static Plan draw(RandomGenerator random) {
        int kind = random.nextInt(4);
        boolean killsLeaders = kind == 0;
        boolean leases = kind == 1;
        boolean isMixed = kind > 1;
        return new Plan(
                isMixed ? 1 + random.nextInt(5) : 3,
                random.nextInt(3) == 0 ? 0 : random.nextDouble() * 0.2,
                random.nextInt(2) == 0 ? 0 : random.nextDouble() * 0.2,
                1 + random.nextInt(isMixed && random.nextInt(4) == 0 ? 200 : 20),
                1 + random.nextInt(isMixed && random.nextInt(4) == 0 ? 100 : 10),
                killsLeaders || random.nextInt(2) == 0 ? 1 : 300,
                isMixed && random.nextInt(4) != 0 ? 100 + random.nextInt(700) : 0,
                killsLeaders,
                leases || random.nextInt(4) != 0,
                isMixed && random.nextInt(2) == 0,
                leases,
                isMixed ? 1_500 + random.nextInt(2_000) : 4_000,
                random.nextInt(3) == 0);
    }

    /** Draws a plan in which nodes often crash and lose part of their logs, and so need a snapshot to catch up. */
    static Plan drawRepair(RandomGenerator random) {
        return new Plan(
                3 + random.nextInt(3),
                random.nextInt(3) == 0 ? 0 : random.nextDouble() * 0.2,
                random.nextInt(2) == 0 ? 0 : random.nextDouble() * 0.2,
                1 + random.nextInt(20),
                1 + random.nextInt(10),
                random.nextInt(2) == 0 ? 1 : 300,
                200 + random.nextInt(300),
                false,
                random.nextInt(2) == 0,
                random.nextInt(2) == 0,
                false,
                3_000 + random.nextInt(1_000),
                true);
    }

    /**
     * Returns settings with small limits, so that windows fill, logs are compacted, and snapshots take several chunks.
     */
    RaftSettings settings(int priority) {
        var timing = Timing.of(Duration.ofMillis(150), Duration.ofMillis(300), Duration.ofMillis(40));
        timing = new Timing(
                timing.electionTimeoutMinNanos(),
                timing.electionTimeoutMaxNanos(),
                timing.heartbeatIntervalNanos(),
                Duration.ofSeconds(2).toNanos(),
                priority);
        return new RaftSettings(
                timing,
                new Limits(100, maxBatchBytes, 4, 500, 4_000, 50),
                new Compaction(1_200, 400, 16),
                leases ? OptionalDouble.of(2 * DRIFT) : OptionalDouble.empty());
    }
}
