package dev.gyre.templates.listappend;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.RpcError;
import dev.gyre.core.host.Node;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.replicated.Command;
import dev.gyre.raft.replicated.ReplicatedNode;
import dev.gyre.raft.replicated.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A store of lists with strictly serializable transactions. Each transaction is one request, and requests are served
 * one at a time.
 *
 * <p>The state is replicated with Raft. Any node serves requests while it can reach a majority, and acknowledged writes
 * survive crashes if the nodes have a data folder.
 */
public final class TxnNode extends ReplicatedNode<TxnNode.Msg, TxnNode.Lists> {
    /** The messages. On the wire, the type of a message is the name of its record in snake case. */
    public sealed interface Msg {
        record Txn(List<Op> txn) implements Msg {}

        /** The operations of a committed transaction, with the results of its reads filled in. */
        record TxnOk(List<Op> txn) implements Msg {}
    }

    /** The kinds of operations. */
    public enum Kind {
        @JsonProperty("r")
        READ,
        @JsonProperty("append")
        APPEND
    }

    /**
     * An operation; on the wire an array such as {@code ["append", 3, 7]}.
     *
     * @param value the element to append, or the list that was read
     */
    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    public record Op(Kind kind, long key, JsonNode value) {}

    /** The state machine: the list of each key. It must be deterministic, because every replica runs it. */
    public record Lists(SortedMap<Long, List<JsonNode>> lists) implements StateMachine<Msg> {
        @Override
        public boolean isRead(Msg request) {
            return request instanceof Msg.Txn(var ops) && ops.stream().allMatch(op -> op.kind() == Kind.READ);
        }

        @Override
        public Msg serve(Msg request) {
            return switch (request) {
                case Msg.Txn(var ops) ->
                    new Msg.TxnOk(ops.stream().map(this::run).toList());
                default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "this message is a reply, not a request");
            };
        }

        private Op run(Op op) {
            if (op.kind() == Kind.READ) {
                var list = JsonNodeFactory.instance.arrayNode().addAll(lists.getOrDefault(op.key(), List.of()));
                return new Op(Kind.READ, op.key(), list);
            }
            lists.computeIfAbsent(op.key(), absent -> new ArrayList<>()).add(op.value());
            return op;
        }
    }

    public TxnNode(NodeContext<Msg, RaftEvent<Command<Msg>>> node) {
        super(node, Msg.class, Lists.class, new Lists(new TreeMap<>()));
    }

    public static void main(String[] args) {
        Node.run(Msg.class, TxnNode::new, args);
    }
}
