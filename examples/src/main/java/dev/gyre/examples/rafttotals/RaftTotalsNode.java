package dev.gyre.examples.rafttotals;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.RpcError;
import dev.gyre.core.host.Flags;
import dev.gyre.core.host.Node;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.replicated.Command;
import dev.gyre.raft.replicated.ReplicaFlags;
import dev.gyre.raft.replicated.ReplicatedNode;
import dev.gyre.raft.replicated.StateMachine;
import java.util.SortedMap;
import java.util.TreeMap;

/** A replica of totals by key. An add with an unknown outcome may still be applied, but only once, since the node never proposes it again. */
public final class RaftTotalsNode extends ReplicatedNode<RaftTotalsNode.Msg, RaftTotalsNode.Totals> {
    /** The messages of this node. */
    public sealed interface Msg {
        /** Adds a value to the total of a key. */
        record Add(String key, long value) implements Msg {}

        /** The value is counted, and survives crashes. */
        record AddOk() implements Msg {}

        /** Requests the total of a key. */
        record Total(String key) implements Msg {}

        /** The sum of all added values; 0 without any. */
        record TotalOk(long value) implements Msg {}
    }

    /** The total of each key. */
    public record Totals(SortedMap<String, Long> totals) implements StateMachine<Msg> {
        @Override
        public boolean isRead(Msg request) {
            return request instanceof Msg.Total;
        }

        @Override
        public Msg serve(Msg request) {
            return switch (request) {
                case Msg.Add(var key, long value) -> {
                    totals.put(key, plus(totals.getOrDefault(key, 0L), value));
                    yield new Msg.AddOk();
                }
                case Msg.Total(var key) -> new Msg.TotalOk(totals.getOrDefault(key, 0L));
                case Msg.AddOk ok -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "this is a reply");
                case Msg.TotalOk ok -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "this is a reply");
            };
        }

        private static long plus(long total, long value) {
            long sum = total + value;
            if (((total ^ sum) & (value ^ sum)) < 0) {
                throw new RpcError(ErrorCode.PRECONDITION_FAILED, total + " and " + value + " make no 64-bit total");
            }
            return sum;
        }
    }

    /** A replica that starts with totals of 0. */
    public RaftTotalsNode(NodeContext<Msg, RaftEvent<Command<Msg>>> node) {
        super(node, Msg.class, Totals.class, new Totals(new TreeMap<>()));
    }

    /** Runs the node under Maelstrom. */
    public static void main(String[] args) {
        Flags.orExit(args, ReplicaFlags::read);
        Node.run(Msg.class, RaftTotalsNode::new, args);
    }
}
