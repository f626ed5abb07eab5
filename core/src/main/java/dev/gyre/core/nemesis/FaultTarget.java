package dev.gyre.core.nemesis;

import dev.gyre.core.simulation.Outage;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.SimulatedNode;
import java.util.List;
import java.util.Optional;

/** The target of faults: the cluster and its network. */
public interface FaultTarget {
    /** Returns the ids of all nodes; there is at least one. */
    List<String> nodes();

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
