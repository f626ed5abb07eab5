package dev.gyre.bench.bugs.vr;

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
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;

/**
 * A linearizable key-value store for the workload {@code lin-kv}, with Viewstamped Replication. All operations pass
 * through the log, and a node answers its own clients when it executes theirs. Its argument plants a {@link VrBug}.
 */
public final class VrNode implements Service<Msg, VrNode.Tick> {
    private static final Duration TICK_INTERVAL = Duration.ofMillis(100);
    private static final KvCommand.Replies<Msg> REPLIES =
            new KvCommand.Replies<>(Msg.ReadOk::new, new Msg.WriteOk(), new Msg.CasOk());

    /** The number of ticks after which an operation is answered with a timeout. */
    private static final int REQUEST_TICKS = 10;

    /** The timer of heartbeats and timeouts. */
    public record Tick() {}

    private record Call(Request client, long lastTick) {}

    private final Map<Long, Long> values = new HashMap<>();
    private final Set<Long> executedIds = new HashSet<>();
    private final SequencedMap<Long, Call> waiting = new LinkedHashMap<>();
    private final NodeContext<Msg, Tick> node;
    private final Replication replication;
    private long ticks;

    /** Recovers the replica from its disk. */
    public VrNode(NodeContext<Msg, Tick> node) {
        this.node = node;
        replication = new Replication(node, PlantedBug.parse(VrBug.class, node.arguments()), this::execute);
        node.timers().every(TICK_INTERVAL, new Tick());
    }

    @Override
    public void step(Event<Msg, Tick> event, Network<Msg> network) {
        switch (event) {
            case Event.Received(var message) -> receive(message);
            case Event.Signal(var tick) -> onTick();
            case Event.EndOfInput() -> {}
        }
    }

    private void receive(Message<Msg> message) {
        var client = message.request();
        switch (message.payload()) {
            case Msg.Read(long key) -> submit(client, new KvCommand(key, null, null));
            case Msg.Write(long key, long value) -> submit(client, new KvCommand(key, null, value));
            case Msg.Cas(long key, long from, long to) -> submit(client, new KvCommand(key, from, to));
            case Msg.Forward(var entry) -> replication.propose(entry);
            case Msg.Vr vr -> replication.onMessage(message.src(), vr);
            default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "this message is a reply, not a request");
        }
    }

    private void onTick() {
        ticks++;
        while (!waiting.isEmpty() && waiting.firstEntry().getValue().lastTick() < ticks) {
            var client = waiting.pollFirstEntry().getValue().client();
            node.network().reply(client, ErrorCode.TIMEOUT, "no commit was confirmed");
        }
        replication.onTick();
    }

    private void submit(Request client, KvCommand command) {
        if (!replication.isNormal()) {
            throw new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, "the view is changing");
        }
        var entry = new Msg.Entry(node.random().nextLong(), command);
        waiting.put(entry.id(), new Call(client, ticks + REQUEST_TICKS));
        replication.submit(entry);
    }

    private void execute(Msg.Entry entry) {
        if (executedIds.add(entry.id())) {
            var command = entry.command();
            var call = waiting.remove(entry.id());
            if (call != null) {
                command.answer(node.network(), call.client(), values.get(command.key()), REPLIES);
            }
            values.compute(command.key(), (key, value) -> command.applyTo(value));
        }
    }
}
