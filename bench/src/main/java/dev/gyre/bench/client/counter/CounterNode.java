package dev.gyre.bench.client.counter;

import dev.gyre.bench.raft.AppliedDigest;
import dev.gyre.bench.raft.CountingStateMachine;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Request;
import dev.gyre.core.Service;
import dev.gyre.core.host.Node;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftService;
import java.nio.charset.StandardCharsets;

/**
 * The counter of {@code docs/guide/embed-raft.md} with all its defaults. It counts commands and keeps a checksum of
 * them.
 */
public final class CounterNode implements Service<CounterNode.Msg, RaftEvent<CounterNode.Op>> {
    /** The protocol with the clients. */
    public sealed interface Msg {
        /** Counts a command. */
        record Add(String command) implements Msg {}

        /** The reply to {@link Add}. */
        record Total(long total) implements Msg {}

        /** Reads the state of the node that receives it, once that node has applied all committed commands. */
        record Get() implements Msg {}

        /** The reply to {@link Get}. */
        record State(long total, long checksum, String leader) implements Msg {}
    }

    /** An entry of the log. */
    public record Op(Request client, String command) {}

    private final RaftService<Op> raft;
    private final CountingStateMachine counter;
    private String leader = "";

    private CounterNode(NodeContext<Msg, RaftEvent<Op>> node) {
        raft = RaftService.embed(node, Op.class);
        counter = new CountingStateMachine(node.nodeIds().indexOf(node.nodeId()));
    }

    /** Runs a node. */
    public static void main(String[] args) {
        Node.run(Msg.class, CounterNode::new, args);
    }

    @Override
    public void step(Event<Msg, RaftEvent<Op>> event, Network<Msg> network) {
        switch (event) {
            case Event.Received(var message) -> receive(message, network);
            case Event.Signal(var signal) -> onRaftEvent(signal, network);
            case Event.EndOfInput() -> {}
        }
    }

    private void receive(Message<Msg> message, Network<Msg> network) {
        if (message.payload() instanceof Msg.Add(var command)) {
            raft.propose(new Op(message.request(), command));
        } else {
            raft.read().whenDone(index -> {
                index.orThrow();
                var applied = counter.applied();
                network.reply(message, new Msg.State(applied.count(), applied.checksum(), leader));
            });
        }
    }

    private void onRaftEvent(RaftEvent<Op> event, Network<Msg> network) {
        switch (event) {
            case RaftEvent.Committed<Op> committed -> {
                var op = committed.entry();
                counter.apply(op.command().getBytes(StandardCharsets.ISO_8859_1));
                if (committed.here()) {
                    network.reply(op.client(), new Msg.Total(counter.applied().count()));
                }
            }
            case RaftEvent.ProposalFailed<Op> failed ->
                network.reply(failed.entry().client(), raft.code(failed), failed.reason());
            case RaftEvent.ProposalUnknown(var op, var why) -> network.reply(op.client(), ErrorCode.TIMEOUT, why);
            case RaftEvent.SnapshotRequested(var index) ->
                raft.snapshot(index, counter.applied().toBytes());
            case RaftEvent.RestoreSnapshot<Op> snapshot -> counter.install(AppliedDigest.fromBytes(snapshot.state()));
            case RaftEvent.LeaderChanged<Op> changed ->
                leader = changed.leader().orElse("");
            case RaftEvent.MembershipChanged<Op> ignored -> {}
        }
    }
}
