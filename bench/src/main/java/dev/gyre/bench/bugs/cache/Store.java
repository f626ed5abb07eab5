package dev.gyre.bench.bugs.cache;

import dev.gyre.bench.bugs.support.Journal;
import dev.gyre.bench.bugs.support.KvCommand;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Request;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The node that stores the values on disk, and the gateways' sessions in memory.
 *
 * <p>It counts ticks instead of reading its clock, so a clock that jumps ahead shortens a session by at most one tick.
 * A gateway's lease is shorter than a session by four ticks. After a start, updates wait for as long as a forgotten
 * session could last.
 */
final class Store implements Service<Msg, Store.Tick> {
    private static final Duration TICK_INTERVAL = Duration.ofMillis(100);
    private static final Duration INVALIDATION_TIMEOUT = Duration.ofSeconds(1);
    private static final int SESSION_TICKS = 9;

    /** The timer that expires sessions. */
    record Tick() {}

    private static final class Session {
        final String gateway;
        final Set<Long> tracked = new HashSet<>();
        final Set<Long> invalidating = new HashSet<>();
        long lastTick;

        /** False once an invalidation has failed, so that the update waits only until the session expires. */
        boolean isRenewable = true;

        Session(String gateway) {
            this.gateway = gateway;
        }
    }

    private record Waiting(Request request, KvCommand command) {}

    private final Map<Long, Long> values = new HashMap<>();
    private final SortedMap<Long, Session> sessions = new TreeMap<>();
    private final List<Waiting> updates = new ArrayList<>();
    private final NodeContext<Msg, Tick> node;
    private final Journal<KvCommand> journal;
    private long ticks;

    Store(NodeContext<Msg, Tick> node) {
        this.node = node;
        journal = new Journal<>(node.storage(), "values", KvCommand.class, Journal.Flaw.NONE, this::apply);
        node.timers().after(TICK_INTERVAL, new Tick());
    }

    @Override
    public void step(Event<Msg, Tick> event, Network<Msg> network) {
        switch (event) {
            case Event.Received(var message) -> receive(message.request(), message.payload());
            case Event.Signal(var tick) -> onTick(tick);
            case Event.EndOfInput() -> {}
        }
    }

    private void receive(Request request, Msg payload) {
        switch (payload) {
            case Msg.Renew renew -> node.network().reply(request, renew(renew));
            case Msg.Fetch fetch -> replyWhenDurable(request, fetch(fetch));
            case Msg.Update(var command) -> {
                updates.add(new Waiting(request, command));
                sessions.values().forEach(session -> invalidate(session, command.key()));
                executeUpdates();
            }
            default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "the store does not serve this message");
        }
    }

    private void onTick(Tick tick) {
        node.timers().after(TICK_INTERVAL, tick);
        ticks++;
        sessions.values().removeIf(session -> session.lastTick <= ticks);
        executeUpdates();
    }

    private Msg renew(Msg.Renew request) {
        long id = request.session();
        var session = sessions.get(id);
        if (session == null || !session.isRenewable) {
            id = node.random().nextLong();
            session = new Session(request.gateway());
            sessions.put(id, session);
        }
        session.lastTick = ticks + SESSION_TICKS;
        return new Msg.Renewed(id);
    }

    private Msg fetch(Msg.Fetch request) {
        var value = values.get(request.key());
        var session = sessions.get(request.session());
        if (session == null
                || updates.stream().anyMatch(update -> update.command().key() == request.key())) {
            return new Msg.Fetched(value, false);
        }
        session.tracked.add(request.key());
        return new Msg.Fetched(value, true);
    }

    private void invalidate(Session session, long key) {
        if (!session.tracked.remove(key)) {
            return;
        }
        session.invalidating.add(key);
        node.network()
                .rpc(session.gateway, new Msg.Invalidate(key), INVALIDATION_TIMEOUT)
                .whenDone(outcome -> {
                    if (outcome instanceof Outcome.Ok) {
                        session.invalidating.remove(key);
                        executeUpdates();
                    } else {
                        session.isRenewable = false;
                    }
                });
    }

    /** Executes the updates whose keys no gateway can still serve from its cache. */
    private void executeUpdates() {
        for (var iterator = updates.iterator(); ticks >= SESSION_TICKS && iterator.hasNext(); ) {
            var update = iterator.next();
            long key = update.command().key();
            if (sessions.values().stream().noneMatch(session -> session.invalidating.contains(key))) {
                iterator.remove();
                var reply = new Msg.Updated(values.get(key));
                apply(update.command());
                journal.append(update.command());
                replyWhenDurable(update.request(), reply);
            }
        }
    }

    private void apply(KvCommand command) {
        values.compute(command.key(), (key, value) -> command.applyTo(value));
    }

    private void replyWhenDurable(Request request, Msg reply) {
        journal.whenDurable(() -> node.network().reply(request, reply));
    }
}
