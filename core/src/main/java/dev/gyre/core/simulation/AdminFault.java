package dev.gyre.core.simulation;

import dev.gyre.core.Administration;
import java.util.List;

/**
 * One procedure that the simulated operator carries out on a cluster. Unlike a {@link Fault} it takes time, and it is
 * postponed until it is {@linkplain Simulation#administration(AdminPlan) fair}. A procedure that does not apply when its
 * turn comes, such as the removal of a node that is not a member, is skipped.
 */
public sealed interface AdminFault {
    /** Returns the node that is added, removed or wiped. */
    String node();

    /**
     * Starts a node on an empty disk with the argument {@link Administration#JOIN}, and adds it to the cluster. If a
     * removed node had the same name, that node is stopped and wiped first.
     *
     * @param peers the other nodes that the new node finds in its {@code nodeIds()}, now and after every restart
     * @param startsFirst whether the node is started before its addition is requested, or half a second afterwards
     */
    record Add(String node, List<String> peers, boolean startsFirst) implements AdminFault {
        /** Copies the list. */
        public Add {
            peers = List.copyOf(peers);
        }
    }

    /** Removes a member from the cluster. The only voter is never removed. */
    record Remove(String node, Shutdown shutdown) implements AdminFault {}

    /** The moment at which a node that is removed is stopped for good. */
    enum Shutdown {
        /** Before the removal, as if its machine had died. With fewer than three voters this means {@link #AFTER}. */
        BEFORE,
        /** As soon as the removal is confirmed. */
        AFTER,
        /** The node keeps running, and clients keep calling it. For a node that has not caught up this means {@link #AFTER}. */
        NEVER
    }

    /**
     * Replaces the disk of a member with an empty one, and restarts the member with the arguments and the peer list of
     * its first start.
     */
    record Wipe(String node) implements AdminFault {}

    /**
     * Wipes a member at the worst moment. The {@code lagging} members are stopped, and miss the writes of the next
     * second. Then all other members stop, {@code node} loses its disk, and for a few seconds only {@code node} and the
     * lagging members run. If they form a quorum, they lose acknowledged writes.
     *
     * @param lagging a minority of the members
     */
    record WipeInOutage(String node, List<String> lagging) implements AdminFault {
        /** Copies the list. */
        public WipeInOutage {
            lagging = List.copyOf(lagging);
        }
    }

    /**
     * Stops the members {@code down}, requests once that the running member {@code node} be removed, and starts them
     * again. A service should refuse the request if the remaining members would have no quorum. If it does not, the
     * removed node keeps running.
     */
    record MistakenRemoval(String node, List<String> down) implements AdminFault {
        /** Copies the list. */
        public MistakenRemoval {
            down = List.copyOf(down);
        }
    }
}
