package dev.gyre.bench.bugs.raft;

import dev.gyre.bench.bugs.raft.Msg.Command;
import dev.gyre.bench.bugs.raft.Msg.Kind;
import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Request;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;

/**
 * A linearizable key-value store for the workload {@code lin-kv}, with its own implementation of Raft. The leader
 * serves all requests, and followers forward theirs to it. Its argument plants a {@link RaftBug}.
 */
public final class RaftNode implements Service<Msg, RaftNode.Tick> {
    private static final Duration FORWARD_TIMEOUT = Duration.ofSeconds(1);

    /** The most writes that wait for a reply. Beyond that the oldest gets none, as its client has given up. */
    private static final int WAITING_MAX = 1_000;

    /** The timers of a node. */
    public enum Tick {
        ELECTION,
        HEARTBEAT
    }

    private final Map<Long, Long> values = new HashMap<>();
    private final Set<Long> appliedIds = new HashSet<>();
    private final SequencedMap<Long, Request> waiting = new LinkedHashMap<>();
    private final NodeContext<Msg, Tick> node;
    private final Consensus consensus;

    /** Recovers the node from its disk, as a follower. */
    public RaftNode(NodeContext<Msg, Tick> node) {
        this.node = node;
        consensus =
                new Consensus(node, PlantedBug.parse(RaftBug.class, RaftExtraBug.class, node.arguments()), this::apply);
    }

    @Override
    public void step(Event<Msg, Tick> event, Network<Msg> network) {
        switch (event) {
            case Event.Received(var message) -> receive(message);
            case Event.Signal(var tick) -> consensus.onTick(tick);
            case Event.EndOfInput() -> {}
        }
    }

    private void receive(Message<Msg> message) {
        var request = message.request();
        switch (message.payload()) {
            case Msg.Read(long key) -> route(request, command(Kind.READ, key, 0, 0));
            case Msg.Write(long key, long value) -> route(request, command(Kind.WRITE, key, 0, value));
            case Msg.Cas(long key, long from, long to) -> route(request, command(Kind.CAS, key, from, to));
            // A former leader stays silent. A definite error would be wrong if a copy of the message is served.
            case Msg.Forward(var command) -> consensus.leader().ifPresent(leader -> serve(leader, request, command));
            case Msg.Raft raft -> consensus.onMessage(message.src(), raft);
            default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "this message is a reply, not a request");
        }
    }

    private Command command(Kind kind, long key, long from, long to) {
        return new Command(node.random().nextLong(), kind, key, from, to);
    }

    private void route(Request request, Command command) {
        consensus.leader().ifPresentOrElse(leader -> serve(leader, request, command), () -> forward(request, command));
    }

    private void forward(Request request, Command command) {
        var leaderId = consensus
                .leaderId()
                .orElseThrow(() -> new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, "no leader is known"));
        node.network()
                .rpc(leaderId, new Msg.Forward(command), FORWARD_TIMEOUT)
                .whenDone(outcome -> reply(request, outcome));
    }

    private void serve(Leader leader, Request request, Command command) {
        if (command.kind() == Kind.READ) {
            leader.read(() -> reply(request, execute(command)));
        } else if (!appliedIds.contains(command.id())) {
            if (waiting.size() == WAITING_MAX) {
                waiting.pollFirstEntry();
            }
            waiting.put(command.id(), request);
            leader.propose(command);
        }
    }

    private void apply(Command command) {
        if (command.kind() != Kind.NO_OP && appliedIds.add(command.id())) {
            var outcome = execute(command);
            var request = waiting.remove(command.id());
            if (request != null) {
                reply(request, outcome);
            }
        }
    }

    private Outcome<Msg> execute(Command command) {
        if (command.kind() == Kind.WRITE) {
            values.put(command.key(), command.to());
            return new Outcome.Ok<>(new Msg.WriteOk());
        }
        Long value = values.get(command.key());
        if (value == null) {
            return Outcome.of(new RpcError(ErrorCode.KEY_DOES_NOT_EXIST, "the key does not exist"));
        }
        if (command.kind() == Kind.READ) {
            return new Outcome.Ok<>(new Msg.ReadOk(value));
        }
        if (value != command.from()) {
            return Outcome.of(new RpcError(ErrorCode.PRECONDITION_FAILED, "the value is " + value));
        }
        values.put(command.key(), command.to());
        return new Outcome.Ok<>(new Msg.CasOk());
    }

    private void reply(Request request, Outcome<Msg> outcome) {
        switch (outcome) {
            case Outcome.Ok(var reply) -> node.network().reply(request, reply);
            case Outcome.Failed(var error) -> node.network().reply(request, error);
            case Outcome.Unknown(var error) -> node.network().reply(request, error);
        }
    }
}
