package dev.gyre.bench.bugs.cache;

import dev.gyre.bench.bugs.support.KvCommand;
import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Request;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** A node that serves reads from its cache if it can, and passes all other requests to the store. */
final class Gateway implements Service<Msg, Gateway.Tick> {
    private static final String STORE = "store0";
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration RENEWAL_INTERVAL = Duration.ofMillis(200);

    /** The duration of a lease, from the sending of a renewal. {@link Store} explains why it is safe. */
    private static final Duration LEASE = Duration.ofMillis(500);

    private static final KvCommand.Replies<Msg> REPLIES =
            new KvCommand.Replies<>(Msg.ReadOk::new, new Msg.WriteOk(), new Msg.CasOk());

    /** The timer of the next renewal. */
    record Tick() {}

    private final Map<Long, Msg.Fetched> cache = new HashMap<>();

    /** For each key, the number of the fetch whose reply may still be cached. */
    private final Map<Long, Long> fills = new HashMap<>();

    private final NodeContext<Msg, Tick> node;
    private final PlantedBug<CacheBug> bug;
    private long session;
    private long leaseEndNanos = Long.MIN_VALUE;
    private long fetches;

    Gateway(NodeContext<Msg, Tick> node) {
        this.node = node;
        bug = PlantedBug.parse(CacheBug.class, node.arguments());
        node.timers().after(RENEWAL_INTERVAL, new Tick());
    }

    @Override
    public void step(Event<Msg, Tick> event, Network<Msg> network) {
        switch (event) {
            case Event.Received(var message) -> receive(message.request(), message.payload());
            case Event.Signal(var tick) -> renew(tick);
            case Event.EndOfInput() -> {}
        }
    }

    private void receive(Request request, Msg payload) {
        switch (payload) {
            case Msg.Read(long key) -> read(request, new KvCommand(key, null, null));
            case Msg.Write(long key, long value) -> update(request, new KvCommand(key, null, value));
            case Msg.Cas(long key, long from, long to) -> update(request, new KvCommand(key, from, to));
            case Msg.Invalidate(long key) -> invalidate(request, key);
            default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "a gateway does not serve this message");
        }
    }

    private void read(Request client, KvCommand command) {
        long key = command.key();
        var cached = cache.get(key);
        if (cached != null && node.nowNanos() < leaseEndNanos) {
            command.answer(node.network(), client, cached.value(), REPLIES);
            return;
        }
        long number = ++fetches;
        fills.put(key, number);
        call(new Msg.Fetch(session, key), Msg.Fetched.class).whenOk(fetched -> {
            if (fills.remove(key, number) && fetched.isTracked()) {
                cache.put(key, fetched);
            }
            command.answer(node.network(), client, fetched.value(), REPLIES);
        });
    }

    private void update(Request client, KvCommand command) {
        call(new Msg.Update(command), Msg.Updated.class)
                .whenOk(updated -> command.answer(node.network(), client, updated.before(), REPLIES));
    }

    private void invalidate(Request request, long key) {
        cache.remove(key);
        if (!bug.is(CacheBug.FILL_AFTER_INVALIDATION)) {
            fills.remove(key);
        }
        node.network().reply(request, new Msg.Invalidated());
    }

    private void renew(Tick tick) {
        long sentNanos = node.nowNanos();
        call(new Msg.Renew(node.nodeId(), session), Msg.Renewed.class).whenDone(outcome -> {
            node.timers().after(RENEWAL_INTERVAL, tick);
            if (outcome instanceof Outcome.Ok<Msg.Renewed>(var renewed)) {
                enter(renewed.session());
                leaseEndNanos = (bug.is(CacheBug.LEASE_FROM_REPLY) ? node.nowNanos() : sentNanos) + LEASE.toNanos();
            }
        });
    }

    private void enter(long granted) {
        if (granted != session && !bug.is(CacheBug.KEPT_IN_NEW_SESSION)) {
            cache.clear();
            fills.clear();
        }
        session = granted;
    }

    private <R extends Msg> Promise<R> call(Msg request, Class<R> replyType) {
        return node.network().rpc(STORE, request, replyType, CALL_TIMEOUT);
    }
}
