package dev.gyre.raft;

import dev.gyre.raft.core.Compaction;
import dev.gyre.raft.core.Limits;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.RaftSettings;
import dev.gyre.raft.core.Timing;
import dev.gyre.raft.storage.EntryCodec;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.SplittableRandom;

/**
 * The parameters of one run, drawn from its seed. The simulation draws the faults.
 *
 * @param groups the names of the groups; a single one is embedded by {@link RaftService}, several by {@link RaftGroups}
 */
record ServicePlan(
        Kind kind,
        List<String> groups,
        boolean isForwarded,
        boolean isJson,
        Duration proposalTimeout,
        int waitingMax,
        int valueBytesMax,
        int burstMax,
        int segmentBytes,
        int latencyMillis,
        boolean hasLeases) {
    /** The emphasis of a run. */
    enum Kind {
        /** Leadership is transferred occasionally. */
        PLAIN,
        /** Members change. */
        CHURN,
        /** Leadership moves constantly, so that late messages find their receiver leading a later term. */
        RESTLESS,
        /** Leadership moves constantly, and {@link LateWeather} delays duplicates beyond restarts of their receiver. */
        LATE,
        /** More entries are proposed together than a node delivers in one round. */
        FLOOD,
        /** No faults and no leadership changes, so no outcome may be unknown. */
        CALM
    }

    /** The relative frequency of each kind. */
    private static final Map<Kind, Integer> SHARES = new EnumMap<>(
            Map.of(Kind.PLAIN, 6, Kind.CHURN, 7, Kind.RESTLESS, 4, Kind.LATE, 4, Kind.FLOOD, 1, Kind.CALM, 2));

    private static final List<String> NAMES = List.of("a", "a-b", "b");
    private static final long SNAPSHOT_AFTER_BYTES = 900;
    private static final long RETAINED_BYTES = 300;

    /** More than the events of one round of delivery. */
    static final int FLOOD = 5_000;

    /** Returns the size above which the log of an idle group has not been compacted as it should. */
    long logBytesMax() {
        return 2 * snapshotAfterBytes() + retainedBytes();
    }

    /** In a flood, frequent snapshots would end every round early. */
    private long snapshotAfterBytes() {
        return kind == Kind.FLOOD ? 1_000 * SNAPSHOT_AFTER_BYTES : SNAPSHOT_AFTER_BYTES;
    }

    /** Without faults, no follower may need a snapshot, because that makes the outcome of its proposals unknown. */
    private long retainedBytes() {
        return kind == Kind.CALM ? 1_000 * RETAINED_BYTES : RETAINED_BYTES;
    }

    static ServicePlan draw(long seed, boolean hasLeases) {
        var random = new SplittableRandom(seed);
        var kind = kind(random);
        // What is late under load alone must not pass for lost.
        boolean isCalm = kind == Kind.CALM;
        return new ServicePlan(
                kind,
                NAMES.subList(0, Math.max(1, random.nextInt(5) - 1)),
                random.nextInt(8) != 0,
                random.nextBoolean(),
                Duration.ofMillis((isCalm ? 1_000 : 300) + random.nextInt(1_200)),
                kind == Kind.FLOOD ? 4 * FLOOD : random.nextInt(4) == 0 ? 8 : 1_000,
                random.nextInt(60),
                1 + random.nextInt(12),
                200 + random.nextInt(3_000),
                1 + random.nextInt(isCalm ? 6 : 12),
                hasLeases);
    }

    private static Kind kind(SplittableRandom random) {
        int all = SHARES.values().stream().mapToInt(share -> share).sum();
        int drawn = random.nextInt(all);
        for (var share : SHARES.entrySet()) {
            drawn -= share.getValue();
            if (drawn < 0) {
                return share.getKey();
            }
        }
        throw new IllegalStateException("shares are " + SHARES);
    }

    int nodes() {
        return kind == Kind.CHURN ? 4 : 3;
    }

    List<String> faults() {
        return switch (kind) {
            case CALM -> List.of();
            case LATE -> List.of("all", "-duplicate", "-slow"); // the run brings them about itself
            default -> List.of("all");
        };
    }

    /** Returns the founders. In a cluster of four nodes, one waits to be added. */
    List<String> firstMembers(List<String> nodeIds) {
        return nodeIds.subList(0, 3);
    }

    /**
     * Returns options with small limits, so that windows fill, logs are compacted, snapshots take several chunks, and a
     * hanging disk is detected.
     */
    RaftOptions<HostValue.HostPut> options(String group, String node, List<String> nodeIds) {
        var first = firstMembers(nodeIds);
        var timing = new Timing(
                Duration.ofMillis(150).toNanos(),
                Duration.ofMillis(300).toNanos(),
                Duration.ofMillis(40).toNanos(),
                Duration.ofSeconds(2).toNanos(),
                0);
        var settings = new RaftSettings(
                timing,
                kind == Kind.FLOOD
                        ? new Limits(120, 1 << 20, 4, 1 << 20, 1 << 20, 50)
                        : new Limits(120, 300, 4, 500, 4_000, 50),
                new Compaction(snapshotAfterBytes(), retainedBytes(), 16),
                hasLeases ? OptionalDouble.of(0) : OptionalDouble.empty());
        EntryCodec<HostValue.HostPut> codec = isJson ? EntryCodec.json(HostValue.HostPut.class) : HostValue.BINARY;
        return RaftOptions.of(codec)
                .named(group)
                .members(first.contains(node) ? Membership.of(first) : Membership.NONE)
                .settings(settings)
                .proposals(new RaftOptions.Proposing(proposalTimeout, waitingMax, isForwarded))
                .durability(new RaftOptions.Durability(true, segmentBytes, Duration.ofMillis(400)));
    }
}
