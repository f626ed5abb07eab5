package dev.gyre.templates.gset;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.core.host.Node;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A replica of a grow-only set. Five times a second it sends all its elements to all other nodes, so a lost
 * message is repaired by the next one.
 *
 * <p>The state is kept in memory, so the node tolerates network faults and pauses, but not crashes. To survive those,
 * it would have to append to a {@link dev.gyre.core.storage.DurableLog} before it replies.
 */
public final class SetNode implements Service<SetNode.Msg, SetNode.Tick> {
    /** The messages. On the wire, the type of a message is the name of its record in snake case. */
    public sealed interface Msg {
        record Add(long element) implements Msg {}

        record AddOk() implements Msg {}

        record Read() implements Msg {}

        record ReadOk(List<Long> value) implements Msg {}

        /** Sent between nodes: all elements of the sender. */
        record Gossip(List<Long> elements) implements Msg {}
    }

    /** The signal of the gossip timer. */
    public record Tick() {}

    private final SortedSet<Long> elements = new TreeSet<>();

    public SetNode(NodeContext<Msg, Tick> node) {
        node.timers().every(Duration.ofMillis(200), new Tick());
    }

    @Override
    public void step(Event<Msg, Tick> event, Network<Msg> network) {
        switch (event) {
            case Event.Received(var message) -> receive(message, network);
            case Event.Signal(var tick) -> network.broadcast(new Msg.Gossip(List.copyOf(elements)));
            case Event.EndOfInput() -> {}
        }
    }

    private void receive(Message<Msg> message, Network<Msg> network) {
        switch (message.payload()) {
            case Msg.Add(long element) -> {
                elements.add(element);
                network.reply(message, new Msg.AddOk());
            }
            case Msg.Read() -> network.reply(message, new Msg.ReadOk(List.copyOf(elements)));
            case Msg.Gossip(var theirs) -> elements.addAll(theirs);
            default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "this message is a reply, not a request");
        }
    }

    public static void main(String[] args) {
        Node.run(Msg.class, SetNode::new, args);
    }
}
