package dev.gyre.maelstrom.engine;

import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.SimulatedNode;
import java.util.List;
import java.util.Optional;

/** Runs the nodes, as processes or in a simulation. Their output returns to the run as {@link NodeEvent}s. */
public interface ClusterHost {
    /**
     * Starts or restarts a node. After a kill it has the contents of its disk.
     *
     * @return empty if it runs; otherwise the problem and what to do about it
     */
    Optional<String> start(String node);

    /** Kills a node. Output that it has not written yet is lost. */
    void kill(String node);

    /** Pauses a node. No effect if it does not run. */
    void pause(String node);

    /** Resumes a node. No effect if it is not paused. */
    void resume(String node);

    /**
     * Sends a message to a node, without blocking.
     *
     * @param number the network's number for the message
     */
    void deliver(String node, long number, Letter letter);

    /**
     * Whether nodes are connected among themselves: then the run's network has their links with clients alone.
     */
    default boolean connectsNodes() {
        return false;
    }

    /** A fault has struck links of the run's network, or was repaired: those that are elsewhere have to follow. */
    default void followLinks(SimulatedNetwork network) {}

    /** The reason why a node cannot receive messages now, such as {@code n3 is down}; empty if it can. */
    Optional<String> refusal(String node);

    /** The simulated node, for faults of clock and disk; empty for a process. */
    default Optional<SimulatedNode<?, ?>> simulated(String node) {
        return Optional.empty();
    }

    /** Says what a node has written without ending the line, which is why nobody has read it; nothing when there is no such output. */
    default Optional<String> unfinishedOutput(String node) {
        return Optional.empty();
    }

    /** The last lines of a node's log, oldest first; empty when it wrote none. */
    List<String> logTail(String node);
}
