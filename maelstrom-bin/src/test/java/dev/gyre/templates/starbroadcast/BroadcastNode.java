package dev.gyre.templates.starbroadcast;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.core.Topology;
import dev.gyre.core.host.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A node that spreads elements quickly and with few messages. The first node relays between all others, so an element
 * takes at most two hops. Ten times a second, a node sends each neighbour the elements that it has not confirmed.
 *
 * <p>The state is kept in memory, so the node tolerates network faults and pauses, but not crashes. To survive those,
 * it would have to append to a {@link dev.gyre.core.storage.DurableLog} before it replies.
 */
public final class BroadcastNode implements Service<BroadcastNode.Msg, BroadcastNode.Tick> {
    /** The messages. On the wire, the type of a message is the name of its record in snake case. */
    public sealed interface Msg {
        /** Suggests the neighbours of each node. This node ignores the suggestion, whose paths are too long. */
        record Topology(Map<String, List<String>> topology) implements Msg {}

        record TopologyOk() implements Msg {}

        record Broadcast(long message) implements Msg {}

        record BroadcastOk() implements Msg {}

        record Read() implements Msg {}

        record ReadOk(List<Long> messages) implements Msg {}

        /** Sent between nodes: elements that the receiver may lack. */
        record Gossip(List<Long> elements) implements Msg {}

        /** Sent between nodes: the elements of a gossip that has arrived. */
        record Confirm(List<Long> elements) implements Msg {}
    }

    /** The signal of the gossip timer. */
    public record Tick() {}

    /** A longer period saves messages, and adds up to twice its length to the latency. */
    private static final Duration GOSSIP_PERIOD = Duration.ofMillis(100);

    private final Set<Long> elements = new TreeSet<>();
    private final SortedMap<String, Set<Long>> unconfirmed = new TreeMap<>();

    public BroadcastNode(NodeContext<Msg, Tick> node) {
        for (var neighbour : Topology.star().neighbours(node.nodeId(), node.nodeIds())) {
            unconfirmed.put(neighbour, new TreeSet<>());
        }
        node.timers().every(GOSSIP_PERIOD, new Tick());
    }

    @Override
    public void step(Event<Msg, Tick> event, Network<Msg> network) {
        switch (event) {
            case Event.Received(var message) -> receive(message, network);
            case Event.Signal(var tick) -> gossip(network);
            case Event.EndOfInput() -> {}
        }
    }

    private void receive(Message<Msg> message, Network<Msg> network) {
        switch (message.payload()) {
            case Msg.Topology suggestion -> network.reply(message, new Msg.TopologyOk());
            case Msg.Broadcast(long element) -> {
                learn(element);
                network.reply(message, new Msg.BroadcastOk());
            }
            case Msg.Read() -> network.reply(message, new Msg.ReadOk(List.copyOf(elements)));
            case Msg.Gossip(var theirs) -> {
                theirs.forEach(this::learn);
                markConfirmed(message.src(), theirs);
                network.send(message.src(), new Msg.Confirm(theirs));
            }
            case Msg.Confirm(var theirs) -> markConfirmed(message.src(), theirs);
            default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "this message is a reply, not a request");
        }
    }

    private void learn(long element) {
        if (elements.add(element)) {
            unconfirmed.values().forEach(pending -> pending.add(element));
        }
    }

    private void markConfirmed(String neighbour, List<Long> theirs) {
        theirs.forEach(Objects.requireNonNull(unconfirmed.get(neighbour))::remove);
    }

    private void gossip(Network<Msg> network) {
        unconfirmed.forEach((neighbour, pending) -> {
            if (!pending.isEmpty()) {
                network.send(neighbour, new Msg.Gossip(List.copyOf(pending)));
            }
        });
    }

    public static void main(String[] args) {
        Node.run(Msg.class, BroadcastNode::new, args);
    }
}
