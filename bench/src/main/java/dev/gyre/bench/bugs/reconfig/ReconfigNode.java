package dev.gyre.bench.bugs.reconfig;

import dev.gyre.bench.bugs.support.KvCommand;
import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Request;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;

/**
 * A linearizable key-value store for the workload {@code lin-kv}, with its own Raft, whose leader changes the voters by
 * itself. Every node answers its own clients. The leader reads under a lease if it has one, and all other reads use a
 * read index. The node's argument plants a {@link ReconfigBug}.
 *
 * <p>The store needs a majority of the current voters, not of all nodes, so it does not pass {@code --heal majority}.
 */
public final class ReconfigNode implements Service<Msg, ReconfigNode.Tick> {
    /** The timer of heartbeats and timeouts. */
    public record Tick() {}

    private final NodeContext<Msg, Tick> node;
    private final Registers registers;
    private final Consensus consensus;

    /** Recovers the node from its disk, as a follower. */
    public ReconfigNode(NodeContext<Msg, Tick> node) {
        this.node = node;
        registers = new Registers(node.network());
        consensus = new Consensus(
                node, PlantedBug.parse(ReconfigBug.class, ReconfigExtraBug.class, node.arguments()), registers);
        node.timers().after(Consensus.TICK_INTERVAL, new Tick());
    }

    @Override
    public void step(Event<Msg, Tick> event, Network<Msg> network) {
        switch (event) {
            case Event.Received(var message) -> receive(message);
            case Event.Signal(var tick) -> onTick(tick);
            case Event.EndOfInput() -> {}
        }
    }

    private void onTick(Tick tick) {
        // Each tick schedules the next, so that ticks never catch up with a clock that has jumped.
        node.timers().after(Consensus.TICK_INTERVAL, tick);
        consensus.onTick();
        registers.onTick().forEach(this::requestReadIndex);
    }

    private void receive(Message<Msg> message) {
        var client = message.request();
        switch (message.payload()) {
            case Msg.Read(long key) -> requestReadIndex(admit(client, new KvCommand(key, null, null)));
            case Msg.Write(long key, long value) -> write(client, new KvCommand(key, null, value));
            case Msg.Cas(long key, long from, long to) -> write(client, new KvCommand(key, from, to));
            case Msg.Forward forward -> onForward(forward);
            case Msg.ReadIndex(long id) -> onReadIndex(message.src(), id);
            case Msg.ReadIndexOk(long id, int index) -> registers.onReadIndex(id, index);
            case Msg.Raft raft -> consensus.onMessage(message.src(), raft);
            default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "this message is a reply, not a request");
        }
    }

    /** Registers an operation, and returns its id. */
    private long admit(Request client, KvCommand command) {
        if (consensus.leader().isEmpty() && consensus.leaderId().isEmpty()) {
            throw new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, "no leader is known");
        }
        long id = node.random().nextLong();
        registers.await(id, client, command);
        return id;
    }

    private void write(Request client, KvCommand command) {
        var update = new Msg.Update(admit(client, command), command);
        consensus
                .leader()
                .ifPresentOrElse(
                        leader -> leader.propose(update),
                        () -> sendToLeader(new Msg.Forward(consensus.term(), update)));
    }

    private void onForward(Msg.Forward forward) {
        if (forward.term() == consensus.term()) {
            consensus.leader().ifPresent(leader -> leader.propose(forward.update()));
        }
    }

    private void requestReadIndex(long id) {
        var leader = consensus.leader().orElse(null);
        if (leader == null) {
            sendToLeader(new Msg.ReadIndex(id));
        } else if (leader.holdsLease()) {
            registers.onReadIndex(id, leader.readIndex());
        } else {
            leader.confirmReadIndex(id, index -> registers.onReadIndex(id, index));
        }
    }

    private void onReadIndex(String follower, long id) {
        var leader = consensus.leader().orElse(null);
        if (leader != null) {
            leader.confirmReadIndex(id, index -> node.network().send(follower, new Msg.ReadIndexOk(id, index)));
        }
    }

    private void sendToLeader(Msg message) {
        consensus.leaderId().ifPresent(leaderId -> node.network().send(leaderId, message));
    }
}
