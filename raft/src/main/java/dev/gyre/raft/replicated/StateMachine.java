package dev.gyre.raft.replicated;

/**
 * The state that a {@link ReplicatedNode} replicates. It is a record whose components, as JSON, are its snapshot. The
 * components may be mutable collections; docs/state.md lists the types that a state may have.
 *
 * @param <M> the messages of the node
 */
public interface StateMachine<M> {
    /** Returns whether a request changes nothing, whatever the state. Such a request is served without a log entry. */
    boolean isRead(M request);

    /**
     * Applies a request to this state and returns the reply. The result must depend only on the request and the state, so
     * that it is the same on every node: no clock, no random numbers, and no collection without a fixed order.
     *
     * @throws dev.gyre.core.RpcError to refuse the request, in which case nothing may have changed. Any other exception
     *     stops every node, so the constructors of the messages must reject what no client may ask for
     */
    M serve(M request);

    /**
     * Returns whether a request can make the state larger. It is called only while the state exceeds its {@linkplain
     * ReplicaFlags quota}. Override it if the same type of request can both add and remove data, so that clients can
     * always free space.
     */
    default Growth growthOf(M request) {
        return Growth.UNKNOWN;
    }
}
