package dev.gyre.workloads.engine;

import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.SimulatedNode;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Runs the nodes, as processes or in a simulation. Their output returns to the run as {@link NodeEvent}s. */
public interface ClusterHost {
    /**
     * Starts or restarts a node. A restarted node keeps the contents of its disk.
     *
     * @return empty on success; otherwise the problem and what to do about it
     */
    Optional<String> start(String node);

    /** Kills a node. Output that it has not written yet is lost. */
    void kill(String node);

    /** Deletes the files of a node that was killed, so that it restarts on an empty disk. */
    default void wipe(String node) {
        simulated(node).ifPresent(SimulatedNode::wipe);
    }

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
     * Returns whether the nodes connect to each other directly, so that the run's network carries only client messages.
     */
    default boolean connectsNodes() {
        return false;
    }

    /** Applies the current link faults of the run's network to the host's own connections. */
    default void followLinks(SimulatedNetwork network) {}

    /** Returns why a node cannot receive messages now, such as {@code n3 is down}, or empty if it can. */
    Optional<String> refusal(String node);

    /** Returns the simulated node, for clock and disk faults, or empty for a process. */
    default Optional<SimulatedNode<?, ?>> simulated(String node) {
        return Optional.empty();
    }

    /** Sets the listener that is called after each step of a simulated node. */
    default void watchSteps(Consumer<SimulatedNode<?, ?>> listener) {}

    /** Returns how often a fault point of a simulated node has fired. */
    default long firedFaultPoints() {
        return 0;
    }

    /** Describes output that a node wrote without a line break, and that therefore was never read, if there is any. */
    default Optional<String> unfinishedOutput(String node) {
        return Optional.empty();
    }

    /** Returns the last lines of a node's log, oldest first. */
    List<String> logTail(String node);
}
