package dev.gyre.templates.counter;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.core.host.Node;
import dev.gyre.core.simulation.Invariants;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A replica of a counter. Each node sums the deltas that it has received itself, and gossips the latest sum that it
 * knows of every node. The value of the counter is the total of these sums.
 *
 * <p>The state is kept in memory, so the node tolerates network faults and pauses, but not crashes. To survive those,
 * it would have to append to a {@link dev.gyre.core.storage.DurableLog} before it replies.
 */
public final class CounterNode implements Service<CounterNode.Msg, CounterNode.Tick> {
    /** The messages. On the wire, the type of a message is the name of its record in snake case. */
    public sealed interface Msg {
        record Add(long delta) implements Msg {}

        record AddOk() implements Msg {}

        record Read() implements Msg {}

        record ReadOk(long value) implements Msg {}

        /** Sent between nodes: the latest share of each node that the sender knows. */
        record Gossip(SortedMap<String, Share> shares) implements Msg {}
    }

    /** The signal of the gossip timer. */
    public record Tick() {}

    /** The sum of the first {@code adds} deltas that one node has received. */
    public record Share(long adds, long sum) {
        Share plus(Share other) {
            return new Share(adds + other.adds, sum + other.sum);
        }

        Share later(Share other) {
            return adds >= other.adds ? this : other;
        }
    }

    private final String nodeId;
    private final SortedMap<String, Share> shares = new TreeMap<>();

    public CounterNode(NodeContext<Msg, Tick> node) {
        nodeId = node.nodeId();
        node.timers().every(Duration.ofMillis(200), new Tick());
    }

    @Override
    public void step(Event<Msg, Tick> event, Network<Msg> network) {
        switch (event) {
            case Event.Received(var message) -> receive(message, network);
            case Event.Signal(var tick) -> network.broadcast(new Msg.Gossip(new TreeMap<>(shares)));
            case Event.EndOfInput() -> {}
        }
    }

    private void receive(Message<Msg> message, Network<Msg> network) {
        switch (message.payload()) {
            case Msg.Add(long delta) -> {
                shares.merge(nodeId, new Share(1, delta), Share::plus);
                network.reply(message, new Msg.AddOk());
            }
            case Msg.Read() -> {
                long value = shares.values().stream().mapToLong(Share::sum).sum();
                network.reply(message, new Msg.ReadOk(value));
            }
            case Msg.Gossip(var theirs) -> theirs.forEach((node, share) -> shares.merge(node, share, Share::later));
            default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "this message is a reply, not a request");
        }
    }

    /** Simulations check these after every step, and so report a bug before a client can see it. */
    static Invariants<CounterNode> invariants() {
        return Invariants.of(CounterNode.class).neverDecreases("the number of known adds", CounterNode::knownAdds);
    }

    private long knownAdds() {
        return shares.values().stream().mapToLong(Share::adds).sum();
    }

    public static void main(String[] args) {
        Node.run(Msg.class, CounterNode::new, args);
    }
}
