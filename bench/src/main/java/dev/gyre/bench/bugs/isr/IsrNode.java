package dev.gyre.bench.bugs.isr;

import dev.gyre.bench.bugs.support.KvCommand;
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
import dev.gyre.raft.RaftEvent;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * A linearizable key-value store for the workload {@code lin-kv}, replicated like a partition of Kafka. Its argument
 * plants an {@link IsrBug}.
 *
 * <p>A {@link Controller} records the leader and the in-sync replicas. An update is committed when all of those have it
 * on disk, so any of them can be the next leader. A node answers its own clients when its high watermark passes their
 * updates. The leader serves a read once the controller has confirmed its epoch.
 */
public final class IsrNode implements Service<Msg, IsrNode.Signal> {
    private static final Duration TICK_INTERVAL = Duration.ofMillis(100);
    private static final KvCommand.Replies<Msg> REPLIES =
            new KvCommand.Replies<>(Msg.ReadOk::new, new Msg.WriteOk(), new Msg.CasOk());

    /** The number of ticks after which an operation is answered with a timeout. */
    private static final int REQUEST_TICKS = 10;

    /** An event from within the node. */
    public sealed interface Signal {
        /** The timer of fetches and timeouts. */
        record Tick() implements Signal {}

        /** An event of the controller's group. */
        record FromRaft(RaftEvent<PartitionState> event) implements Signal {}
    }

    private record Call(Request client, long lastTick) {}

    private final SequencedMap<Long, Call> waiting = new LinkedHashMap<>();
    private final NodeContext<Msg, Signal> node;
    private final PlantedBug<IsrBug> bug;
    private final Controller controller;
    private final PartitionLog log;
    private long ticks;

    /** Null until the controller has caught up, because the leader of an old epoch could truncate committed entries. */
    private @Nullable Role role;

    /** Recovers the replica from its disk. */
    public IsrNode(NodeContext<Msg, Signal> node) {
        this.node = node;
        bug = PlantedBug.parse(IsrBug.class, IsrExtraBug.class, node.arguments());
        controller = new Controller(node);
        log = new PartitionLog(node.storage(), this::answer);
        node.timers().every(TICK_INTERVAL, new Signal.Tick());
    }

    @Override
    public void step(Event<Msg, Signal> event, Network<Msg> network) {
        switch (event) {
            case Event.Received(var message) -> receive(message);
            case Event.Signal(Signal.Tick()) -> onTick();
            case Event.Signal(Signal.FromRaft(var raftEvent)) -> onControllerEvent(raftEvent);
            case Event.EndOfInput() -> {}
        }
    }

    private void receive(Message<Msg> message) {
        var client = message.request();
        switch (message.payload()) {
            case Msg.Read(long key) -> read(client, key);
            case Msg.Write(long key, long value) -> update(client, new KvCommand(key, null, value));
            case Msg.Cas(long key, long from, long to) -> update(client, new KvCommand(key, from, to));
            case Msg.Lookup(long key) -> lookUp(client, key);
            case Msg.Produce produce when role instanceof Leader leader -> leader.onProduce(produce);
            case Msg.Fetch fetch when role instanceof Leader leader -> leader.onFetch(message.src(), fetch);
            case Msg.Response response when role instanceof Follower follower -> follower.onResponse(response);
            default -> {} // The sender expected another role, and times out.
        }
    }

    private void onTick() {
        ticks++;
        while (!waiting.isEmpty() && waiting.firstEntry().getValue().lastTick() < ticks) {
            var client = waiting.pollFirstEntry().getValue().client();
            node.network().reply(client, ErrorCode.TIMEOUT, "no commit was confirmed");
        }
        if (role != null) {
            role.onTick();
        } else {
            controller.refresh().whenDone(outcome -> {
                if (outcome instanceof Outcome.Ok && role == null) {
                    assumeRole();
                }
            });
        }
    }

    private void onControllerEvent(RaftEvent<PartitionState> event) {
        controller.onEvent(event);
        if (role != null && role.epoch() != controller.state().epoch()) {
            assumeRole();
        } else if (role instanceof Leader leader) {
            leader.advanceWatermark();
        }
    }

    /** A leader that has restarted may have lost entries that it had sent, so it needs a new epoch like a follower. */
    private void assumeRole() {
        role = controller.hasWonEpoch()
                ? new Leader(node.network(), controller, log, bug)
                : new Follower(node.network(), controller, log, bug);
    }

    private void read(Request client, long key) {
        node.network()
                .rpc(controller.state().leader(), new Msg.Lookup(key), TICK_INTERVAL.multipliedBy(REQUEST_TICKS))
                .whenDone(outcome -> node.network().reply(client, outcome.orThrow()));
    }

    private void lookUp(Request client, long key) {
        controller.refresh().whenDone(outcome -> {
            outcome.orThrow();
            if (!(role instanceof Leader leader && leader.canServeReads())) {
                throw new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, "the leader is changing");
            }
            var value = log.valueAt(log.highWatermark(), key);
            new KvCommand(key, null, null).answer(node.network(), client, value, REPLIES);
        });
    }

    private void update(Request client, KvCommand command) {
        if (role == null || role.epoch() == 0) {
            throw new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, "no leader is known");
        }
        long id = node.random().nextLong();
        waiting.put(id, new Call(client, ticks + REQUEST_TICKS));
        node.network().send(controller.state().leader(), new Msg.Produce(id, command));
    }

    private void answer(Msg.Entry entry) {
        var call = waiting.remove(entry.id());
        if (call != null) {
            entry.command().answer(node.network(), call.client(), entry.before(), REPLIES);
        }
    }
}
