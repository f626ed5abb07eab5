package dev.gyre.core.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The kinds of {@link Fault} that a simulation can generate from a seed.
 *
 * @see Simulation#faults(Set)
 * @see ExtraFaultKind
 */
public enum FaultKind {
    /** The nodes are split into two groups that cannot communicate. */
    PARTITION,
    /** Messages from one node to another are dropped, while the opposite direction works. */
    ONE_WAY_CUT,
    /** One direction of a link has up to about 50 times its normal latency. */
    SLOW_LINK,
    /** One direction of a link holds messages back and delivers them later. */
    CLOGGED_LINK,
    /** Up to 30% of the messages between nodes are lost. */
    LOSS,
    /** Up to 30% of the messages between nodes are delivered twice. */
    DUPLICATION,
    /** A node loses power, including some of its unsynced writes, and restarts later. */
    CRASH,
    /** A node is suspended for a while. */
    PAUSE,
    /** A node's clock jumps forward by up to 5 seconds, and runs up to 5% fast or slow. */
    CLOCK,
    /** A node's syncs take 10 to 10,000 times as long as normal. */
    SLOW_DISK,
    /** A node's disk is full for a while. If the node stops as a result, it is restarted when the disk is repaired. */
    FULL_DISK,
    /** A node's syncs fail for a while. If the node stops as a result, it is restarted when the disk is repaired. */
    FAILED_SYNC,
    /**
     * Bits of durable data are flipped. This affects only one node per run, because no service survives the corruption
     * of all its copies.
     */
    FLIPPED_BIT;

    /** All kinds except {@link #FLIPPED_BIT}. A service that keeps its state on disk should tolerate these. */
    public static final Set<FaultKind> USUAL =
            Collections.unmodifiableSet(EnumSet.complementOf(EnumSet.of(FLIPPED_BIT)));

    /** The kinds that never stop a node, for a service that keeps its state only in memory. */
    public static final Set<FaultKind> WITHOUT_CRASHES =
            Collections.unmodifiableSet(EnumSet.complementOf(EnumSet.of(CRASH, FULL_DISK, FAILED_SYNC, FLIPPED_BIT)));

    /** The approximate number of times that an enabled kind is injected in a run. */
    private static final int FAULTS_PER_RUN = 6;

    /**
     * Generates a random plan. Each allowed kind is enabled with a probability of one half (swarm testing), so that a
     * frequent fault cannot mask the bugs that another would expose. Faults of individual links and partitions are
     * omitted if there is only one node.
     *
     * @param kinds the allowed kinds
     * @param nodes the ids of the nodes that faults may affect
     * @param chaos the duration of the chaos phase
     * @param streams the source of randomness
     */
    public static FaultPlan swarm(Set<FaultKind> kinds, List<String> nodes, Duration chaos, RandomStreams streams) {
        var steps = new ArrayList<FaultPlan.Step>();
        for (var kind : values()) {
            var random = streams.fork("swarm " + kind);
            if (kinds.contains(kind) && random.nextBoolean() && !(nodes.size() < 2 && kind.needsTwo())) {
                kind.schedule(nodes, chaos.toNanos(), random, steps);
            }
        }
        return new FaultPlan(steps);
    }

    /** Returns the kind of a fault, or an empty result if it is a repair. */
    static Optional<FaultKind> of(Fault fault) {
        return switch (fault) {
            case Fault.Partition partition -> Optional.of(PARTITION);
            case Fault.OneWayCut cut -> Optional.of(ONE_WAY_CUT);
            case Fault.SlowLink slow -> SLOW_LINK.unless(slow.factor() == 1);
            case Fault.ClogLink clog -> Optional.of(CLOGGED_LINK);
            case Fault.Loss loss -> LOSS.unless(loss.probability() == 0);
            case Fault.Duplication duplication -> DUPLICATION.unless(duplication.probability() == 0);
            case Fault.Crash crash -> Optional.of(CRASH);
            case Fault.Pause pause -> Optional.of(PAUSE);
            case Fault.Clock clock -> CLOCK.unless(clock.jump().isZero() && clock.rate() == 1);
            case Fault.SlowDisk slow -> SLOW_DISK.unless(slow.factor() == 1);
            case Fault.FullDisk full -> Optional.of(FULL_DISK);
            case Fault.FailingDisk failing -> Optional.of(FAILED_SYNC);
            case Fault.FlippedBit flipped -> Optional.of(FLIPPED_BIT);
            case Fault.HealPartition repair -> Optional.empty();
            case Fault.HealOneWayCut repair -> Optional.empty();
            case Fault.UnclogLink repair -> Optional.empty();
            case Fault.HealLinks repair -> Optional.empty();
            case Fault.Restart repair -> Optional.empty();
            case Fault.Resume repair -> Optional.empty();
            case Fault.MendDisk repair -> Optional.empty();
        };
    }

    /** Returns the name of the nemesis's fault that has the same effect, if there is one. */
    Optional<String> faultName() {
        return Optional.ofNullable(
                switch (this) {
                    case PARTITION -> "partition";
                    case ONE_WAY_CUT -> "one-way";
                    case SLOW_LINK -> "slow";
                    case CLOGGED_LINK -> "clog";
                    case LOSS -> "loss";
                    case DUPLICATION -> "duplicate";
                    case CRASH -> "kill";
                    case PAUSE -> "pause";
                    case CLOCK -> "clock";
                    case SLOW_DISK -> "slow-disk";
                    case FULL_DISK -> "full-disk";
                    case FAILED_SYNC -> "failed-sync";
                    case FLIPPED_BIT -> null;
                });
    }

    private Optional<FaultKind> unless(boolean isRepair) {
        return isRepair ? Optional.empty() : Optional.of(this);
    }

    private boolean needsTwo() {
        return this == PARTITION || this == ONE_WAY_CUT || this == SLOW_LINK || this == CLOGGED_LINK;
    }

    private void schedule(List<String> nodes, long chaosNanos, RandomGenerator random, List<FaultPlan.Step> steps) {
        long pause = Math.max(1, chaosNanos / FAULTS_PER_RUN);
        // A minimum gap bounds the number of faults, even if a replay draws only zeros.
        long minGap = Math.max(1, pause / 10);
        long at = random.nextLong(pause);
        var victims = shuffled(nodes, random);
        while (at < chaosNanos) {
            long until = at + minGap + random.nextLong(pause);
            var pair = this == FLIPPED_BIT ? victims : shuffled(nodes, random);
            add(steps, at, fault(pair, random));
            repair(pair).forEach(repair -> add(steps, until, repair));
            at = until + minGap + random.nextLong(pause);
        }
    }

    private static void add(List<FaultPlan.Step> steps, long atNanos, Fault fault) {
        steps.add(new FaultPlan.Step(Duration.ofNanos(atNanos), fault));
    }

    private Fault fault(List<String> shuffled, RandomGenerator random) {
        var first = shuffled.get(0);
        return switch (this) {
            case PARTITION -> {
                int size = 1 + random.nextInt(shuffled.size() - 1);
                yield new Fault.Partition(List.of(shuffled.subList(0, size), shuffled.subList(size, shuffled.size())));
            }
            case ONE_WAY_CUT -> new Fault.OneWayCut(first, shuffled.get(1));
            case SLOW_LINK -> new Fault.SlowLink(first, shuffled.get(1), 2 + random.nextInt(50));
            case CLOGGED_LINK -> new Fault.ClogLink(first, shuffled.get(1));
            case LOSS -> new Fault.Loss(random.nextDouble() * 0.3);
            case DUPLICATION -> new Fault.Duplication(random.nextDouble() * 0.3);
            case CRASH -> new Fault.Crash(first);
            case PAUSE -> new Fault.Pause(first);
            case CLOCK ->
                new Fault.Clock(first, Duration.ofMillis(random.nextInt(5_000)), 0.95 + random.nextDouble() * 0.1);
            case SLOW_DISK -> new Fault.SlowDisk(first, StrictMath.pow(10, 1 + random.nextDouble() * 3));
            case FULL_DISK -> new Fault.FullDisk(first);
            case FAILED_SYNC -> new Fault.FailingDisk(first);
            case FLIPPED_BIT -> new Fault.FlippedBit(first, random.nextDouble());
        };
    }

    private List<Fault> repair(List<String> shuffled) {
        var first = shuffled.get(0);
        return switch (this) {
            case PARTITION -> List.of(new Fault.HealPartition());
            case ONE_WAY_CUT -> List.of(new Fault.HealOneWayCut(first, shuffled.get(1)));
            case SLOW_LINK -> List.of(new Fault.SlowLink(first, shuffled.get(1), 1));
            case CLOGGED_LINK -> List.of(new Fault.UnclogLink(first, shuffled.get(1)));
            case LOSS -> List.of(new Fault.Loss(0));
            case DUPLICATION -> List.of(new Fault.Duplication(0));
            case CRASH -> List.of(new Fault.Restart(first));
            case PAUSE -> List.of(new Fault.Resume(first));
            case SLOW_DISK -> List.of(new Fault.MendDisk(first));
            case FULL_DISK, FAILED_SYNC -> List.of(new Fault.MendDisk(first), new Fault.Restart(first));
            case CLOCK, FLIPPED_BIT -> List.of();
        };
    }

    static List<String> shuffled(List<String> nodes, RandomGenerator random) {
        var result = new ArrayList<>(nodes);
        for (int i = result.size() - 1; i > 0; i--) {
            Collections.swap(result, i, random.nextInt(i + 1));
        }
        return result;
    }
}
