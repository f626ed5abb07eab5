package dev.gyre.core.nemesis;

import dev.gyre.core.harness.Draws;
import dev.gyre.core.simulation.Letter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** A way to aim one kind of fault at a {@link Moment}. */
enum Tactic {
    /** Cuts the node off, so that nobody learns what it has just done. */
    ISOLATE(Faults.PARTITION, Span.LONG),
    /** Separates two halves that share one node, so that each can form a majority. */
    BRIDGE(Faults.PARTITION, Span.LONG),
    /** Lets the node's messages reach only some of its peers. */
    MUTE("one-way", Span.LONG),
    /** Loses replies to what the node has sent. */
    DEAFEN("one-way", Span.LONG),
    /** Delays the node's messages to some of its peers. */
    CLOG(Faults.CLOG, Span.LONG),
    /** Restarts the node before its peers can notice. */
    REBOOT(Faults.KILL, Span.INSTANT),
    /** Keeps the node down while its peers go on. */
    KILL(Faults.KILL, Span.LONG),
    /** Restarts the node with its unsynced writes. */
    RESTART(Faults.KILL_PROCESS, Span.INSTANT),
    /** Restarts all nodes while their messages are in flight. */
    REBOOT_ALL("power", Span.INSTANT),
    /** Lets the node run on while nothing becomes durable, so that other requests can see what it will lose. */
    STALL(Faults.LOST_WRITES, Span.LONG),
    /** Suspends the node in the middle of an exchange. */
    PAUSE(Faults.PAUSE, Span.LONG),
    /** Makes a peer's timers fire, so that it competes with the node. */
    HURRY_PEER("clock", Span.INSTANT),
    /** Makes the node's next timestamps precede its last. */
    REWIND(Faults.WALL_CLOCK, Span.LONG),
    /** Holds back messages of one type, while others overtake them. */
    HOLD(Faults.REORDER, Span.LONG),
    /** Loses messages of one type. */
    DROP(Faults.LOSS, Span.LONG);

    private static final double JUMP_MIN_MILLIS = 300;
    private static final double JUMP_MAX_MILLIS = 5_000;

    private final String fault;
    private final Span span;

    /** The range of the durations of a fault. */
    enum Span {
        /** Less than a message takes. */
        INSTANT(1e3, 5e4),
        /** Some round trips. */
        SHORT(1e7, 2e8),
        /** Some timeouts. */
        LONG(2e8, 3e9);

        private final double minNanos;
        private final double maxNanos;

        Span(double minNanos, double maxNanos) {
            this.minNanos = minNanos;
            this.maxNanos = maxNanos;
        }

        long drawNanos(RandomGenerator random) {
            return (long) Draws.logUniform(random, minNanos, maxNanos);
        }
    }

    Tactic(String fault, Span span) {
        this.fault = fault;
        this.span = span;
    }

    /** Returns the tactics for a kind of fault, which has none if it cannot be aimed. */
    static List<Tactic> of(String fault) {
        return Stream.of(values()).filter(tactic -> tactic.fault.equals(fault)).toList();
    }

    /** Returns whether the others have to replace a leader that is struck. */
    boolean deposes() {
        return this == ISOLATE || this == KILL || this == PAUSE || this == REBOOT_ALL;
    }

    /** Returns whether the fault lasts long enough for timeouts to expire. */
    boolean lasts() {
        return span == Span.LONG;
    }

    long drawNanos(RandomGenerator random) {
        return span.drawNanos(random);
    }

    /** Returns the targets of the fault, or none if it does not apply to a node that has sent these messages. */
    List<String> aim(String node, List<Letter> sent, List<String> nodes, RandomGenerator random) {
        var peers = FaultArguments.shuffled(nodes, random);
        peers.remove(node);
        return switch (this) {
            case ISOLATE -> partition(PartitionShape.ONE, node, peers);
            case BRIDGE -> partition(PartitionShape.BRIDGE, node, peers);
            case MUTE, CLOG ->
                some(peers, random).map(peer -> node + LinkFault.TO + peer).toList();
            case DEAFEN ->
                some(peers, random).map(peer -> peer + LinkFault.TO + node).toList();
            case REBOOT, KILL, RESTART, STALL, PAUSE -> List.of(node);
            case REWIND -> WallClockFault.target(node, random);
            case REBOOT_ALL -> nodes;
            case HURRY_PEER -> {
                long millis = (long) Draws.logUniform(random, JUMP_MIN_MILLIS, JUMP_MAX_MILLIS);
                yield ClockFault.target(peers.isEmpty() ? node : peers.getFirst(), millis, 1);
            }
            case HOLD, DROP -> routes(random.nextBoolean() ? List.of(node) : nodes, sent, random);
        };
    }

    private static List<String> partition(PartitionShape shape, String first, List<String> others) {
        return others.isEmpty()
                ? List.of()
                : Stream.concat(Stream.of(shape.label(), first), others.stream())
                        .toList();
    }

    private static List<String> routes(List<String> senders, List<Letter> sent, RandomGenerator random) {
        var shuffled = new ArrayList<>(sent);
        Collections.shuffle(shuffled, random);
        return some(shuffled, random)
                .flatMap(letter -> senders.stream()
                        .filter(sender -> !sender.equals(letter.dest()))
                        .map(sender -> MessageFault.route(sender, letter)))
                .distinct()
                .toList();
    }

    private static <T> Stream<T> some(List<T> shuffled, RandomGenerator random) {
        return shuffled.stream().limit(shuffled.isEmpty() ? 0 : 1 + random.nextInt(shuffled.size()));
    }
}
