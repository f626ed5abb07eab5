package dev.gyre.core.nemesis;

import dev.gyre.core.simulation.Outage;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.SimulatedNode;
import java.util.List;
import java.util.Optional;

/** The target of faults: the cluster and its network. */
public interface FaultTarget {
    /** A smaller role is not taken for a replicated one. */
    int QUORUM_GROUP_MIN = 3;

    /** Returns the ids of all nodes; there is at least one. */
    List<String> nodes();

    /** Returns the nodes of each role, beginning with the one that clients call. */
    default List<List<String>> clusters() {
        return List.of(nodes());
    }

    /** Returns the sets of nodes of which each needs a working majority to serve. */
    default List<List<String>> quorumGroups() {
        var clusters = clusters();
        var large = clusters.stream()
                .filter(group -> group.size() >= QUORUM_GROUP_MIN)
                .toList();
        return large.isEmpty() ? List.of(clusters.getFirst()) : large;
    }

    /** Returns the nodes whose role does not allow a fault. */
    default List<String> spared(String fault) {
        return List.of();
    }

    /** Returns the ids of the services outside the cluster that the nodes may call. */
    default List<String> services() {
        return Faults.MAELSTROM_SERVICES;
    }

    /** Returns the ids of the clients whose links faults may affect. */
    default List<String> clients() {
        return List.of();
    }

    /** Returns the nodes that have a newer version of their program to be upgraded to. */
    default List<String> outdated() {
        return List.of();
    }

    /** Makes an {@linkplain #outdated outdated} node run the newer version from its next start on. */
    default void upgrade(String node) {}

    /** Returns the time in which faults are scheduled. */
    Agenda agenda();

    /** Returns whether the test allows the fault of this name, although this run may not have drawn it. */
    boolean allows(String fault);

    /** Returns the outages among which a fault that is aimed at one node chooses. */
    default List<Outage> outages() {
        return OutageFault.ANYWHERE;
    }

    /** Returns the network between the nodes. */
    SimulatedNetwork network();

    /** Returns what the nodes are doing. */
    ClusterActivity activity();

    /** Kills a node. A simulated one loses power. */
    void kill(String node);

    /** Ends the process of a simulated node, while its machine keeps running. */
    default void killProcess(String node) {
        simulated(node).ifPresent(SimulatedNode::killProcess);
    }

    /**
     * Flips a bit on the disk of a simulated node, unless the cluster cannot afford to lose that disk now.
     *
     * @param where the position of the bit as a fraction of the data
     * @return whether it has done so
     */
    default boolean corrupt(String node, double where) {
        var simulated = simulated(node);
        simulated.ifPresent(it -> it.corruptDisk(where));
        return simulated.isPresent();
    }

    /** Deletes the files of a node that was killed. */
    void wipe(String node);

    /** Starts a node that is down, with the contents of its disk. */
    void restart(String node);

    /** Pauses a node. */
    void pause(String node);

    /** Resumes a node. */
    void resume(String node);

    /** Returns the simulated node, for clock and disk faults, or empty for a process. */
    Optional<SimulatedNode<?, ?>> simulated(String node);
}
