package dev.gyre.core.search;

import dev.gyre.core.harness.Draws;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.RandomStreams;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The settings that a test leaves out. A test of processes has Maelstrom's defaults. A simulation draws
 * them from each seed, because many bugs show only under a certain load, latency or rhythm of faults.
 *
 * @param nodeCount the number of nodes
 * @param workersPerNode the concurrency, as a multiple of the number of nodes
 * @param rate the operations per second
 * @param timeLimitSeconds how long the workers run
 * @param patience the longest time that a worker waits for a reply. Impatient workers keep sending to a faulty node.
 * @param latency the latency between nodes
 * @param keys the keys of the workloads that have many
 * @param nemesisIntervalSeconds the mean time between two steps of a fault
 * @param encodesMessages whether the messages of simulated nodes pass through the real codec
 * @param hasLongOutage whether the faults, if there are any, are once prolonged by minutes or hours
 * @param isGuided whether faults are aimed at unusual steps of the nodes, instead of following a rhythm
 */
public record World(
        int nodeCount,
        int workersPerNode,
        double rate,
        double timeLimitSeconds,
        Duration patience,
        Latency latency,
        Keys keys,
        double nemesisIntervalSeconds,
        boolean encodesMessages,
        boolean hasLongOutage,
        boolean isGuided) {
    /** Maelstrom's defaults. */
    public static final World FIXED = new World(
            5,
            1,
            5,
            60,
            Duration.ofDays(1),
            Latency.constant(Duration.ZERO),
            new Keys(10, 16, 4),
            10,
            false,
            false,
            false);

    /** A busy run is shorter, so that it has about this many operations and all seeds take a similar time. */
    private static final double OPERATIONS = 600;

    /** The shortest run, unless it has a {@link Pace}. */
    private static final double MIN_SECONDS = 10;

    /** Most sweeps end with this seed, and must have tried every fault by then. Fewer of these are guided, and none is long. */
    private static final int EARLY_SEEDS = 100;

    private static final double EARLY_GUIDED_SHARE = 0.75;

    /**
     * Races need a high load. Bugs of consensus need a history, so runs of 20 s find more of them for their time than runs of
     * 10 s, and those more than runs of 5 s.
     */
    private static final List<Pace> PACES = List.of(new Pace(4, 5), new Pace(1, 10), new Pace(1, 20), new Pace(1, 20));

    /** The share of later seeds that are guided. They are cheaper, so the others still get a third of the time. */
    private static final double GUIDED_SHARE = 0.92;

    /** A long outage costs as much as several seeds. */
    private static final int SEEDS_PER_LONG_OUTAGE = 20;

    /** The length of a guided run, and a factor for its rate. */
    private record Pace(int load, double seconds) {}

    /**
     * The keys of a workload.
     *
     * @param count the number of keys in use at a time
     * @param writesMax the number of writes after which a key is replaced
     * @param txnLengthMax the maximum number of operations in a transaction
     */
    public record Keys(int count, int writesMax, int txnLengthMax) {
        /** The maximum number of keys, and of operations in a transaction. */
        public static final int MAX = 100_000;
    }

    /**
     * Draws the world of a seed. The values vary widely, because each bug needs its own circumstances: 3 to 5 nodes
     * with 1 to 4 workers each, 4 to 120 operations per second on 1 to 10 keys, and a step of each fault every 0.3 to 6
     * seconds. In half of the seeds, workers give up after 150 or 400 ms, and so keep sending to a faulty node.
     *
     * @param timeLimitSeconds the time limit, if the test has one
     */
    public static World draw(RandomStreams streams, Optional<Double> timeLimitSeconds) {
        var random = streams.fork("world");
        // Four nodes show mistakes in the size of a quorum, and three need the fewest faults for anything to go wrong.
        int nodeCount = Draws.oneOf(random, List.of(3, 3, 3, 4, 5, 5));
        double rate = Math.rint(Draws.logUniform(random, 4, 120));
        double seconds = timeLimitSeconds.orElse(
                Math.rint(Math.clamp(OPERATIONS / rate, MIN_SECONDS, FIXED.timeLimitSeconds / 2)));
        var keys = new Keys(
                Draws.oneOf(random, List.of(1, 2, 4, 10)),
                Draws.oneOf(random, List.of(8, 16, 32)),
                Draws.oneOf(random, List.of(1, 2, 4, 4)));
        return new World(
                nodeCount,
                1 + random.nextInt(4),
                Math.min(rate, Math.max(FIXED.rate, Math.rint(2 * OPERATIONS / seconds))),
                seconds,
                Draws.oneOf(
                        random,
                        List.of(Duration.ofMillis(150), Duration.ofMillis(400), FIXED.patience, FIXED.patience)),
                Latency.draw(random),
                keys,
                Math.rint(Draws.logUniform(random, 3, 60)) / 10,
                Draws.encodesMessages(random),
                timeLimitSeconds.isEmpty() && random.nextInt(SEEDS_PER_LONG_OUTAGE) == 1,
                false);
    }

    /**
     * Returns this world for some seeds, and a guided one for the others. A guided run is small and short and has few
     * requests, because what counts is the number of elections and recoveries per second of CPU time. Its messages take
     * time, so that a fault fits between a send and its delivery.
     */
    public World orGuided(RandomStreams streams) {
        var random = streams.fork("guided world");
        boolean isEarly = isEarly(streams);
        boolean guides = isEarly ? !hasLongOutage && random.nextBoolean() : random.nextDouble() < GUIDED_SHARE;
        return guides ? guided(random, new Pace(1, MIN_SECONDS)) : this;
    }

    /**
     * Returns a world as {@link #orGuided} does, for a workload. Its guided runs vary in length and load.
     */
    public World orPaced(RandomStreams streams) {
        var random = streams.fork("paced world");
        boolean isEarly = isEarly(streams);
        boolean keepsOutage = isEarly && hasLongOutage && random.nextInt(3) == 0;
        if (keepsOutage || random.nextDouble() >= (isEarly ? EARLY_GUIDED_SHARE : GUIDED_SHARE)) {
            return this;
        }
        var pace = Draws.oneOf(random, isEarly ? PACES.subList(0, 2) : PACES);
        return guided(random, pace);
    }

    /** Returns whether a seed is among those with which most sweeps end. They are too few to spend any on rare coincidences. */
    public static boolean isEarly(RandomStreams streams) {
        return streams.seed() >= 0 && streams.seed() <= EARLY_SEEDS;
    }

    private World guided(RandomGenerator random, Pace pace) {
        return new World(
                random.nextInt(6) == 0 ? 5 : 3,
                Draws.oneOf(random, List.of(2, 4)),
                pace.load * Math.min(rate, Math.rint(Draws.logUniform(random, 4, 16))),
                pace.seconds,
                random.nextBoolean() ? patience : FIXED.patience,
                new Latency(latency.distribution(), (long) Draws.logUniform(random, 1e6, 3e7)),
                new Keys(Math.max(2, keys.count), keys.writesMax, Math.max(2, keys.txnLengthMax)),
                nemesisIntervalSeconds,
                false,
                false,
                true);
    }

    /** Returns this world with Maelstrom's load and latency. */
    public World withFixedLoad() {
        return new World(
                FIXED.nodeCount,
                FIXED.workersPerNode,
                FIXED.rate,
                FIXED.timeLimitSeconds,
                FIXED.patience,
                FIXED.latency,
                FIXED.keys,
                FIXED.nemesisIntervalSeconds,
                encodesMessages,
                false,
                false);
    }
}
