package dev.gyre.templates.uniqueids;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Service;
import dev.gyre.core.host.Node;

/**
 * A node that generates unique ids without coordination. An id consists of the node's name, a random number that
 * distinguishes its restarts, and a counter.
 */
public final class UniqueIdsNode implements Service<UniqueIdsNode.Msg, Void> {
    /** The messages. On the wire, the type of a message is the name of its record in snake case. */
    public sealed interface Msg {
        record Generate() implements Msg {}

        record GenerateOk(String id) implements Msg {}
    }

    private final String prefix;
    private long count;

    public UniqueIdsNode(NodeContext<Msg, Void> node) {
        // Random numbers come from the context, so that a simulation can repeat them.
        prefix = node.nodeId() + "-" + Long.toHexString(node.random().nextLong()) + "-";
    }

    @Override
    public void step(Event<Msg, Void> event, Network<Msg> network) {
        if (event instanceof Event.Received(var message) && message.payload() instanceof Msg.Generate) {
            count++;
            network.reply(message, new Msg.GenerateOk(prefix + count));
        }
    }

    public static void main(String[] args) {
        Node.run(Msg.class, UniqueIdsNode::new, args);
    }
}
