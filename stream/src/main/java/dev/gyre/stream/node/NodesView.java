package dev.gyre.stream.node;

import dev.gyre.core.EventSender;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Role;
import dev.gyre.core.Service;
import dev.gyre.core.Timers;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A context with other {@link #nodeIds} than those that the node was started with. A job gives one to its worker, its
 * transport and its snapshot store, so that the index of a node is the number of its worker.
 */
public final class NodesView<M, S> extends ForwardingContext<M, S> {
    private final NodeContext<M, S> node;
    private final Supplier<List<String>> nodeIds;

    /** Creates a view of {@code node}, and of the services that are embedded through it. */
    public NodesView(NodeContext<M, S> node, Supplier<List<String>> nodeIds) {
        super(node);
        this.node = node;
        this.nodeIds = nodeIds;
    }

    @Override
    public List<String> nodeIds() {
        return nodeIds.get();
    }

    @Override
    public Network<M> network() {
        return node.network();
    }

    @Override
    public Timers<S> timers() {
        return node.timers();
    }

    @Override
    public EventSender<S> signals() {
        return node.signals();
    }

    @Override
    public EventSender<S> vitalSignals() {
        return node.vitalSignals();
    }

    @Override
    public void requireRoles(Function<? super M, Role> roleOfRequest) {
        node.requireRoles(roleOfRequest);
    }

    @Override
    public <P, Q, T extends Service<P, Q>> T embed(Class<P> payloads, Function<NodeContext<P, Q>, T> factory) {
        return node.embed(payloads, (NodeContext<P, Q> part) -> factory.apply(new NodesView<>(part, nodeIds)));
    }
}
