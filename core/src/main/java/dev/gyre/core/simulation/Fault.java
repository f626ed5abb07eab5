package dev.gyre.core.simulation;

import java.time.Duration;
import java.util.List;

/**
 * A fault, or the repair of one, that is applied at one moment of a run. Schedule faults with a {@link FaultPlan}, or
 * apply them directly with {@link SimulationRun#inject}. A fault lasts until it is repaired, its duration has passed, or the
 * chaos phase ends.
 */
public sealed interface Fault {
    /**
     * Drops all messages between nodes in different groups. A node that is in no group is isolated, whereas a client or an
     * added service that is in none is not affected. A second partition adds to the first.
     *
     * @param groups disjoint groups of the ids of nodes, clients and services
     */
    record Partition(List<List<String>> groups) implements Fault {}

    /** Removes all partitions. */
    record HealPartition() implements Fault {}

    /**
     * Drops the messages of one direction of a link.
     *
     * @param src the sending node
     * @param dest the node that no longer receives from {@code src}
     */
    record OneWayCut(String src, String dest) implements Fault {}

    /**
     * Repairs a {@link OneWayCut}.
     *
     * @param src the sending node
     * @param dest the receiving node
     */
    record HealOneWayCut(String src, String dest) implements Fault {}

    /**
     * Multiplies the latency of one direction of a link. A network without latency counts as having 5 ms.
     *
     * @param src the sending node
     * @param dest the receiving node
     * @param factor the multiplier; 1 restores the normal latency
     */
    record SlowLink(String src, String dest, double factor) implements Fault {}

    /**
     * Holds back the messages of one direction of a link until it is unclogged. None are lost.
     *
     * @param src the sending node
     * @param dest the receiving node
     */
    record ClogLink(String src, String dest) implements Fault {}

    /**
     * Repairs a {@link ClogLink} and delivers the messages that were held back.
     *
     * @param src the sending node
     * @param dest the receiving node
     */
    record UnclogLink(String src, String dest) implements Fault {}

    /**
     * Repairs all partitions and all cut, slow, narrow and clogged links. {@link Loss} and {@link Duplication} are not
     * affected.
     */
    record HealLinks() implements Fault {}

    /**
     * Drops messages between nodes at random. {@linkplain dev.gyre.core.NodeContext#background Background work} gets an
     * unknown outcome with the same probability.
     *
     * @param probability the probability for each message, from 0 to 1; 0 ends the fault
     */
    record Loss(double probability) implements Fault {}

    /**
     * Delivers messages between nodes twice at random.
     *
     * @param probability the probability for each message, from 0 to 1; 0 ends the fault
     */
    record Duplication(double probability) implements Fault {}

    /**
     * Stops a node as a power loss would. Its service and timers are discarded, and messages to it are dropped while it
     * is down. Each write that it has not synced may be kept, lost or torn.
     *
     * @param node the id of the node
     */
    record Crash(String node) implements Fault {}

    /**
     * Starts a crashed node with a new service and its existing disk. This has no effect on a running node.
     *
     * @param node the id of the node
     */
    record Restart(String node) implements Fault {}

    /**
     * Suspends a node, as a long garbage collection would. Its messages are queued and its timers fire late.
     *
     * @param node the id of the node
     */
    record Pause(String node) implements Fault {}

    /**
     * Resumes a paused node.
     *
     * @param node the id of the node
     */
    record Resume(String node) implements Fault {}

    /**
     * Moves both clocks of a node forward and changes their rate. {@link WallClock} sets the time of day back.
     *
     * @param node the id of the node
     * @param jump how far the clock jumps; not negative
     * @param rate the speed of the clock relative to virtual time; positive, and 1 for an accurate clock
     */
    record Clock(String node, Duration jump, double rate) implements Fault {}

    /**
     * Multiplies the duration of a node's syncs, which normally take 0.5 ms on average.
     *
     * @param node the id of the node
     * @param factor the multiplier; 1 restores the normal speed, and a very large value simulates a stalled disk
     */
    record SlowDisk(String node, double factor) implements Fault {}

    /**
     * Fills a node's disk, so that creating or growing a file throws a {@link dev.gyre.core.StorageException}.
     *
     * @param node the id of the node
     */
    record FullDisk(String node) implements Fault {}

    /**
     * Makes a node's syncs fail. The writes that a failed sync covered may be lost.
     *
     * @param node the id of the node
     */
    record FailingDisk(String node) implements Fault {}

    /**
     * Repairs a slow, hung, full or failing disk. Lost or corrupted data is not restored.
     *
     * @param node the id of the node
     */
    record MendDisk(String node) implements Fault {}

    /**
     * Flips one bit of the durable data on a node's disk.
     *
     * @param node the id of the node
     * @param where the approximate position of the bit as a fraction of all data on the disk, from 0 (inclusive) to 1
     *     (exclusive)
     */
    record FlippedBit(String node, double where) implements Fault {}

    /**
     * Crashes all nodes at the same instant, and restarts them one by one.
     *
     * @param stall the time before the crash in which no sync completes. Without it, a write is lost only if the power fails
     *     within the half millisecond that its sync takes.
     * @param maxDowntime the time after the crash within which each node restarts
     * @since 0.6.0
     */
    record PowerLoss(Duration stall, Duration maxDowntime) implements Fault {}

    /**
     * Takes the node that is the leader at this moment out of service. The leader is the node that last
     * {@linkplain dev.gyre.core.SimulationHooks#leads reported} that it leads, or else the one that is sending the most messages
     * to other nodes. If there is none, this has no effect.
     *
     * @param outage what happens to the node
     * @param duration the time until the repair
     * @since 0.6.0
     */
    record AtLeader(Outage outage, Duration duration) implements Fault {}

    /**
     * Delays messages between nodes at random, so that later ones overtake them.
     *
     * @param probability the probability for each message, from 0 to 1
     * @param maxDelay the longest additional delay; not negative
     * @param duration the time until the repair
     * @since 0.6.0
     */
    record Reordering(double probability, Duration maxDelay, Duration duration) implements Fault {}

    /**
     * Limits the bandwidth of one direction of a link. Messages wait in a queue, which the repair delivers at once. The size
     * of a message is that of its JSON.
     *
     * @param src the sending node
     * @param dest the receiving node
     * @param bytesPerSecond the bandwidth; positive
     * @param duration the time until the repair
     * @since 0.6.0
     */
    record NarrowLink(String src, String dest, long bytesPerSecond, Duration duration) implements Fault {}

    /**
     * Sets a node's time of day, as an administrator or NTP would. Its monotonic clock and its timers are not affected.
     *
     * @param node the id of the node
     * @param offset the difference from the time that the node would show otherwise; negative to go back
     * @param duration the time until the clock is corrected
     * @since 0.6.0
     */
    record WallClock(String node, Duration offset, Duration duration) implements Fault {}

    /**
     * Gives the monotonic clock of each node a new origin whenever the node restarts, as happens to a process. This lasts for
     * the rest of the run.
     *
     * @since 0.6.0
     */
    record RestartingClocks() implements Fault {}

    /**
     * Keeps a node's syncs from completing. The node keeps running.
     *
     * @param node the id of the node
     * @param duration the time until the repair
     * @since 0.6.0
     */
    record HungDisk(String node, Duration duration) implements Fault {}

    /**
     * Makes the {@linkplain dev.gyre.core.SimulationHooks#fault fault points} of the nodes fire at random. The seed selects the
     * points that take part.
     *
     * @param probability the probability that a selected point fires when it is reached, from 0 to 1
     * @param duration the time for which the points fire
     * @since 0.6.0
     */
    record FaultPoints(double probability, Duration duration) implements Fault {}
}
