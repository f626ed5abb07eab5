package dev.gyre.bench.bugs.twophase;

import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import java.time.Duration;

/**
 * Strictly serializable transactions for the workload {@code txn-list-append}, with two-phase locking and two-phase
 * commit. Its argument plants a {@link TwoPhaseBug}.
 *
 * <p>Each key belongs to the {@link Participant} of one node, and each node is the {@link Coordinator} for its own
 * clients. A transaction that meets a lock is aborted, so there are no deadlocks. Nothing is replicated.
 */
public final class TwoPhaseNode implements Service<Msg, TwoPhaseNode.Tick> {
    private static final Duration TICK_INTERVAL = Duration.ofMillis(100);

    /** The timer of retries and timeouts. */
    public record Tick() {}

    private final Network<Msg> network;
    private final Coordinator coordinator;
    private final Participant participant;

    /** Recovers both roles from the node's disk. */
    public TwoPhaseNode(NodeContext<Msg, Tick> node) {
        var bug = PlantedBug.parse(TwoPhaseBug.class, node.arguments());
        network = node.network();
        coordinator = new Coordinator(node, bug, this::send);
        participant = new Participant(node.storage(), bug, this::send);
        node.timers().every(TICK_INTERVAL, new Tick());
    }

    @Override
    public void step(Event<Msg, Tick> event, Network<Msg> unused) {
        switch (event) {
            case Event.Received(var message) -> {
                if (message.payload() instanceof Msg.Txn(var ops)) {
                    coordinator.begin(message.request(), ops);
                } else {
                    receive(message.src(), message.payload());
                }
            }
            case Event.Signal(var tick) -> {
                coordinator.onTick();
                participant.onTick();
            }
            case Event.EndOfInput() -> {}
        }
    }

    private void receive(String sender, Msg message) {
        switch (message) {
            case Msg.Prepare(var id, var ops) -> participant.prepare(id, ops);
            case Msg.Decision(var id, boolean commits) -> participant.onDecision(id, commits);
            case Msg.Prepared vote -> coordinator.onPrepared(sender, vote);
            case Msg.Refused(var id) -> coordinator.abort(id);
            case Msg.Committed(var id) -> coordinator.onCommitted(sender, id);
            case Msg.Inquire(var id) -> coordinator.onInquiry(sender, id);
            default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "this message is a reply, not a request");
        }
    }

    private void send(String receiver, Msg message) {
        if (receiver.equals(network.nodeId())) {
            receive(receiver, message);
        } else {
            network.send(receiver, message);
        }
    }
}
