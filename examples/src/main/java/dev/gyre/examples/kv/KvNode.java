package dev.gyre.examples.kv;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.RaftStatus;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.replicated.Command;
import dev.gyre.raft.replicated.ReplicatedNode;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** A replica of the store, and beside it parts that serve operators. */
public final class KvNode extends ReplicatedNode<KvMsg, KvStore> {
    /** The argument of a node that is no member yet, and waits to be taken in. */
    static final String JOIN = "--join";

    /** A replica of a store that is empty at first. */
    public KvNode(NodeContext<KvMsg, RaftEvent<Command<KvMsg>>> node) {
        super(node, KvMsg.class, KvStore.class, new KvStore(new TreeMap<>()), options -> members(node, options));
        node.<Operation, Void, Service<Operation, Void>>embed(Operation.class, part -> this::operate);
        node.<Copying, Long, BackupProviderService>embed(
                Copying.class, part -> new BackupProviderService(part, this::copyOfState));
    }

    private static RaftOptions<Command<KvMsg>> members(NodeContext<?, ?> node, RaftOptions<Command<KvMsg>> options) {
        return node.arguments().contains(JOIN) ? options.members(Membership.NONE) : options;
    }

    private void operate(Event<Operation, Void> event, Network<Operation> network) {
        if (!(event instanceof Event.Received(var message))) {
            return;
        }
        switch (message.payload()) {
            case Operation.Status() -> network.reply(message, status());
            case Operation.AddNode(var node) -> changeVoters(voters -> voters.add(node), message, network);
            case Operation.RemoveNode(var node) -> changeVoters(voters -> voters.remove(node), message, network);
            case Operation.Transfer(var node) ->
                raft().transferLeadership(node)
                        .whenDone(leader -> network.reply(message, new Operation.Changed(List.of(leader.orThrow()))));
            case Operation.StatusOk answer -> {}
            case Operation.Changed answer -> {}
        }
    }

    private RaftStatus now() {
        if (!raft().isRunning()) {
            throw new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, "this node is still reading its log");
        }
        return raft().status();
    }

    private void changeVoters(Consumer<Set<String>> change, Message<Operation> message, Network<Operation> network) {
        var voters = new TreeSet<>(now().core().membership().voters());
        change.accept(voters);
        raft().changeMembership(Membership.of(voters))
                .whenDone(members -> network.reply(
                        message, new Operation.Changed(members.orThrow().voters())));
    }

    private Operation status() {
        var status = now();
        var core = status.core();
        return new Operation.StatusOk(
                core.id(),
                core.leadership().role().toString().toLowerCase(Locale.ROOT),
                core.leadership().term(),
                core.leadership().leader().orElse(""),
                core.membership().voters(),
                core.commitIndex() - status.appliedIndex());
    }
}
