package dev.gyre.examples.replicated;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Service;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.core.RaftSettings;

/**
 * A compatibility wrapper for {@link dev.gyre.raft.replicated.ReplicatedNode}.
 *
 * @deprecated Extend {@link dev.gyre.raft.replicated.ReplicatedNode dev.gyre.raft.replicated.ReplicatedNode}.
 */
@Deprecated(since = "0.3.0")
public class ReplicatedNode<M, S extends State<M>> implements Service<M, RaftEvent<Command<M>>> {
    private final dev.gyre.raft.replicated.ReplicatedNode<M, S> replica;

    /**
     * Creates a replica with Raft's default settings. See
     * {@link dev.gyre.raft.replicated.ReplicatedNode#ReplicatedNode(NodeContext, Class, Class,
     * dev.gyre.raft.replicated.StateMachine)}.
     */
    protected ReplicatedNode(NodeContext<M, RaftEvent<Command<M>>> node, Class<M> messages, Class<S> states, S first) {
        this(node, messages, states, first, RaftSettings.defaults());
    }

    /** Creates a replica with the given Raft settings. */
    protected ReplicatedNode(
            NodeContext<M, RaftEvent<Command<M>>> node,
            Class<M> messages,
            Class<S> states,
            S first,
            RaftSettings settings) {
        replica = new dev.gyre.raft.replicated.ReplicatedNode<>(renamed(node), messages, states, first, settings);
    }

    /** The cast is safe because only the replica creates and reads commands, and it uses its own type. */
    @SuppressWarnings("unchecked")
    private static <M> NodeContext<M, RaftEvent<dev.gyre.raft.replicated.Command<M>>> renamed(NodeContext<M, ?> node) {
        return (NodeContext<M, RaftEvent<dev.gyre.raft.replicated.Command<M>>>) node;
    }

    @SuppressWarnings("unchecked")
    private static <M> Event<M, RaftEvent<dev.gyre.raft.replicated.Command<M>>> renamed(Event<M, ?> event) {
        return (Event<M, RaftEvent<dev.gyre.raft.replicated.Command<M>>>) event;
    }

    @Override
    public final void step(Event<M, RaftEvent<Command<M>>> event, Network<M> network) {
        replica.step(renamed(event), network);
    }
}
