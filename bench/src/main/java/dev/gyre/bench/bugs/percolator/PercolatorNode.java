package dev.gyre.bench.bugs.percolator;

import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Strictly serializable transactions for the workload {@code txn-list-append}, after Percolator (Peng and Dabek, 2010).
 * Its argument plants a {@link PercolatorBug}.
 *
 * <p>Each key belongs to the {@link Tablet} of one node, and the first node's {@link Oracle} issues all timestamps. A
 * {@link Transaction} has no durable state of its own. A lock that it leaves behind expires, and then shares the fate
 * of its primary key. Nothing is replicated.
 */
public final class PercolatorNode implements Service<Msg, PercolatorNode.Tick> {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);

    /** The interval of the search for expired locks, which are those that the previous search has seen too. */
    private static final Duration LOCK_LIFETIME = Duration.ofMillis(300);

    /** The timer of the search for expired locks. */
    public record Tick() {}

    private final Network<Msg> network;
    private final PlantedBug<PercolatorBug> bug;
    private final List<String> members;
    private final Oracle oracle;
    private final Tablet tablet;
    private List<Msg.Prewrite> locksAtLastTick = List.of();

    /** Recovers the node's tablet and oracle from its disk. */
    public PercolatorNode(NodeContext<Msg, Tick> node) {
        network = node.network();
        bug = PlantedBug.parse(PercolatorBug.class, PercolatorExtraBug.class, node.arguments());
        members = node.nodeIds().stream().sorted().toList();
        oracle = new Oracle(node.storage(), bug);
        tablet = new Tablet(node.storage(), bug);
        node.timers().every(LOCK_LIFETIME, new Tick());
    }

    @Override
    public void step(Event<Msg, Tick> event, Network<Msg> unused) {
        switch (event) {
            case Event.Received(var message) -> {
                if (message.payload() instanceof Msg.Txn(var ops)) {
                    new Transaction(network, this::call, bug, message.request(), ops).begin();
                } else {
                    serve(message.payload(), reply -> network.reply(message, reply));
                }
            }
            case Event.Signal(var tick) -> {
                locksAtLastTick.stream().filter(tablet::holdsLock).forEach(this::resolve);
                locksAtLastTick = tablet.locks();
            }
            case Event.EndOfInput() -> {}
        }
    }

    private void serve(Msg request, Consumer<Msg> reply) {
        switch (request) {
            case Msg.NextTimestamp() -> oracle.next(reply);
            case Msg.ToTablet toTablet -> tablet.serve(toTablet, reply);
            default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "this message is a reply, not a request");
        }
    }

    /** Forces a decision at the primary key, and follows it. Without an answer, the next tick tries again. */
    private void resolve(Msg.Prewrite lock) {
        call(new Msg.Rollback(lock.primary(), lock.start())).whenDone(outcome -> {
            if (outcome instanceof Outcome.Ok<Msg>(Msg.Committed(long timestamp))) {
                tablet.serve(new Msg.Commit(lock.key(), lock.start(), timestamp), reply -> {});
            } else if (outcome instanceof Outcome.Ok) {
                tablet.serve(new Msg.Rollback(lock.key(), lock.start()), reply -> {});
            }
        });
    }

    private Promise<Msg> call(Msg request) {
        var server = request instanceof Msg.ToTablet toTablet
                ? members.get(Math.floorMod(toTablet.key(), members.size()))
                : members.getFirst();
        if (!server.equals(network.nodeId())) {
            return network.rpc(server, request, CALL_TIMEOUT);
        }
        var promise = new Promise<Msg>();
        serve(request, reply -> promise.complete(new Outcome.Ok<>(reply)));
        return promise;
    }
}
