package dev.gyre.core;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;

/**
 * Hooks through which a replicated service lets the simulator compare its replicas, force early snapshots, aim at its
 * leader and change its membership. Outside a simulation they do nothing. Gyre's Raft calls them itself, so apart from
 * {@link #sometimes} and {@link #fault}, only a service with its own state machine or replication protocol needs them:
 *
 * <pre>{@code
 * SimulationHooks hooks = SimulationHooks.of(node);
 * // After applying each entry:
 * hooks.applied("accounts", index, state);
 * }</pre>
 *
 * <p>The hooks may be used only on the node's thread.
 */
public interface SimulationHooks {
    /** The hooks of a node that is not simulated. */
    SimulationHooks NONE = new SimulationHooks() {};

    /** Returns the hooks of the simulation in which {@code node} runs, or {@link #NONE}. */
    static SimulationHooks of(NodeContext<?, ?> node) {
        // The simulator is the monitoring system of its nodes.
        return node.monitoring() instanceof SimulationHooks hooks ? hooks : NONE;
    }

    /**
     * Returns the number of bytes of log after which the service should take a snapshot, or nothing if it should use
     * its own setting. The number is small, so that short runs write, transfer and restore snapshots.
     */
    default OptionalInt snapshotAfterBytes() {
        return OptionalInt.empty();
    }

    /**
     * Reports the state of this replica after it has applied an entry. The run fails if another replica of the group
     * had a different state at the same index. The state is read during the call and may change afterwards.
     */
    default void applied(String group, long index, Object state) {}

    /**
     * Reports the state that this replica has restored from a snapshot. The run fails if it differs from the state that
     * was {@linkplain #applied reported} for the last entry up to {@code index}.
     */
    default void restored(String group, long index, Object state) {}

    /**
     * Asserts that {@code condition} is true at least once, on some node and in some seed of a sweep. Use it to make sure
     * that tests reach a rare path, such as a retry after a change of leader. The sweep fails if the assertion was
     * evaluated but never held.
     *
     * @param name a constant that identifies the assertion in reports
     * @see dev.gyre.core.simulation.SimulationRun#sometimes
     */
    default void sometimes(String name, boolean condition) {}

    /**
     * Declares a fault point, and returns whether the service should misbehave there now. Outside a simulation the result
     * is always false. Use it for failures that the simulator cannot cause from outside, and to make rare paths common:
     *
     * <pre>{@code
     * if (hooks.fault("the cache forgets everything")) {
     *     cache.clear();
     * }
     * }</pre>
     *
     * <p>The service must stay correct whatever the result is. Each seed enables some of the points, and these fire at
     * random while the fault {@code fault-points} is active.
     *
     * @param name a constant that identifies the point in reports
     * @since 0.3.0
     */
    default boolean fault(String name) {
        return false;
    }

    /**
     * Reports that this node has become the leader of a group, or has ceased to be it, so that faults can aim at the
     * leader. If no node reports this, they aim at the node that sends the most messages.
     *
     * @since 0.3.0
     */
    default void leads(String group, boolean isLeader) {}

    /**
     * Lets the simulated operator change the members of the cluster through this node. A later call replaces an earlier
     * one.
     */
    default void administer(Administration administration) {}

    /**
     * Returns the one object of a type that the nodes of one role and version share across their restarts, in order to compare their
     * replicas. There is none if the simulation does not compare replicas.
     *
     * @param factory creates the object on the first call in a run
     * @hidden
     * @since 0.5.0
     */
    @Internal
    default <T> Optional<T> comparison(Class<T> type, Supplier<T> factory) {
        return Optional.empty();
    }
}
