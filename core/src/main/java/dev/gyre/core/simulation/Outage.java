package dev.gyre.core.simulation;

import java.util.Locale;
import java.util.stream.Stream;

/**
 * A way in which one node is out of service.
 *
 * @see Fault.AtLeader
 * @since 0.3.0
 */
public enum Outage {
    /** The node neither reaches the other nodes nor hears them. Clients still reach it. */
    ISOLATED,
    /** The node hears the other nodes, but its messages to them are dropped. */
    MUTE,
    /** The node reaches the other nodes, but their messages to it are dropped. */
    DEAF,
    /** The node is suspended. */
    PAUSED,
    /** The node is suspended and isolated, so that it finds only requests of clients when it resumes. */
    PAUSED_AND_ISOLATED,
    /** The node has lost power. */
    CRASHED,
    /** The node runs, but its syncs do not complete. */
    DISK_HUNG;

    /** Returns whether the node's messages to other nodes are dropped. */
    boolean cutsOutgoing() {
        return this == ISOLATED || this == MUTE || this == PAUSED_AND_ISOLATED;
    }

    /** Returns whether the messages of other nodes to the node are dropped. */
    boolean cutsIncoming() {
        return this == ISOLATED || this == DEAF || this == PAUSED_AND_ISOLATED;
    }

    /** Returns whether the node is suspended. */
    public boolean pauses() {
        return this == PAUSED || this == PAUSED_AND_ISOLATED;
    }

    /** Returns the names of the faults of which this outage consists. */
    Stream<String> faultNames() {
        return switch (this) {
            case ISOLATED -> Stream.of("partition");
            case MUTE, DEAF -> Stream.of("one-way");
            case PAUSED -> Stream.of("pause");
            case PAUSED_AND_ISOLATED -> Stream.of("pause", "partition");
            case CRASHED -> Stream.of("kill");
            case DISK_HUNG -> Stream.of("slow-disk");
        };
    }

    /** Returns the name in reports, such as {@code paused-and-isolated}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
