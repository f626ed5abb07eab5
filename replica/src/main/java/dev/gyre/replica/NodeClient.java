package dev.gyre.replica;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.explain.Inspector;
import dev.gyre.core.simulation.SimulatedRole;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.replica.client.ClientCore;
import dev.gyre.replica.client.ServiceTransport;
import dev.gyre.replica.client.SimulatedTransport;
import dev.gyre.replica.wire.Wire;
import java.time.Duration;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;

/**
 * A deterministic client of a replicated state machine, for a simulation or for the inside of a node. It has the
 * guarantees of a {@link ReplicaClient} and shares its code, but returns promises and uses no threads.
 *
 * <pre>{@code
 * var client = NodeClient.in(run, spec);
 * run.every(Duration.ofMillis(100), () -> client.submit(new Add(1)).whenDone(outcomes::add));
 * }</pre>
 *
 * <p>This class is not thread-safe. Use it on the thread of its simulation or node.
 *
 * @param <C> the type of the commands
 * @param <R> the type of the replies and events
 * @see ReplicaService#client
 */
public final class NodeClient<C, R> {
    private final ClientCore<C, R> core;
    private final Inspector inspector;

    private NodeClient(ClientCore<C, R> core) {
        this(core, Inspector.NONE);
    }

    NodeClient(ClientCore<C, R> core, Inspector inspector) {
        this.core = core;
        this.inspector = inspector;
    }

    /** Returns a new client of the {@link ReplicaService}s in a simulation. It moves to the next node when one fails. */
    public static <C, R> NodeClient<C, R> in(SimulationRun<ReplicaProtocol> run, ReplicaSpec<C, R, ?> spec) {
        return in(run, Wire.MAIN, spec);
    }

    /**
     * Returns a new client of a {@linkplain ReplicaService#addGroup further group} in a simulation.
     *
     * @since 0.3.0
     */
    public static <C, R> NodeClient<C, R> in(
            SimulationRun<ReplicaProtocol> run, String group, ReplicaSpec<C, R, ?> spec) {
        return new NodeClient<>(
                new ClientCore<>(new SimulatedTransport(run, run::nodeIds, run.anyNode()), group, spec.codecs()));
    }

    /**
     * Returns a new client of the replicas that form a role of a simulation. Use {@link #inGroup} for a further group.
     *
     * @throws IllegalArgumentException if the simulation has no such role
     * @since 0.5.0
     */
    public static <C, R> NodeClient<C, R> in(
            SimulationRun<?> run, SimulatedRole<?, ?> role, ReplicaSpec<C, R, ?> spec) {
        var transport = new SimulatedTransport(run, () -> run.nodeIds(role), run.anyNode(role));
        return new NodeClient<>(new ClientCore<>(transport, Wire.MAIN, spec.codecs()));
    }

    /**
     * Returns a new client for any service, such as a gateway, of the replicas in other nodes. It uses only the node's
     * network and timers, so the service runs unchanged on every host. Call this on the node's thread, usually from the
     * service's factory, and keep the client: each one has a session, which expires after the node has stopped.
     *
     * <pre>{@code
     * Gateway(NodeContext<Shop, Void> node, List<String> members) {
     *     counter = NodeClient.of(node, members, SPEC);
     * }
     * }</pre>
     *
     * <p>On a real network, give the node the members' addresses and its credentials with
     * {@link dev.gyre.net.NetOptions#withRemotes(String, dev.gyre.core.security.ClientCredentials) NetOptions.withRemotes}.
     * Use {@link #inGroup} for a further group.
     *
     * @param members the ids of the nodes with replicas. The client moves to the next when one fails, and learns no others
     * @throws IllegalArgumentException if {@code members} is empty or has duplicates
     * @since 0.5.0
     */
    public static <C, R> NodeClient<C, R> of(NodeContext<?, ?> node, List<String> members, ReplicaSpec<C, R, ?> spec) {
        if (members.isEmpty() || members.stream().distinct().count() < members.size()) {
            throw new IllegalArgumentException(
                    "a client needs the ids of one or more members, each of them once, but was given " + members);
        }
        return new NodeClient<>(
                new ClientCore<>(new ServiceTransport(node, List.copyOf(members)), Wire.MAIN, spec.codecs()),
                Inspector.of(node));
    }

    /** Applies a command exactly once, as {@link ReplicaClient#submit(Object)} does. */
    public Promise<R> submit(C command) {
        return submit(command, ClientCore.DEFAULT_TIMEOUT);
    }

    /** Applies a command exactly once, as {@link ReplicaClient#submit(Object, Duration)} does. */
    public Promise<R> submit(C command, Duration timeout) {
        return core.submit(
                core.encode(command),
                ClientCore.requirePositive(timeout),
                inspector.requests(command, /* isQuery= */ false));
    }

    /** Applies a query, as {@link ReplicaClient#query(Object)} does. */
    public Promise<R> query(C command) {
        return queryIndexed(command).map(Indexed::value);
    }

    /**
     * Applies a query, as {@link ReplicaClient#queryIndexed} does.
     *
     * @since 0.3.0
     */
    public Promise<Indexed<R>> queryIndexed(C command) {
        return core.query(
                core.encode(command), ClientCore.DEFAULT_TIMEOUT, inspector.requests(command, /* isQuery= */ true));
    }

    /**
     * Registers a listener for the end of a session, as {@link ReplicaClient#onSessionEnd} does.
     *
     * @since 0.3.0
     */
    public void onSessionEnd(LongConsumer listener) {
        onSessionState((state, session) -> {
            if (state == SessionState.LOST) {
                listener.accept(session);
            }
        });
    }

    /**
     * Registers a listener for the state of the session, as {@link ReplicaClient#onSessionState} does. It runs on this
     * client's thread, and so is late if that is blocked.
     *
     * @since 0.4.0
     */
    public void onSessionState(ObjLongConsumer<SessionState> listener) {
        core.monitor()
                .addListener((state, session) -> core.transport().soon(() -> {
                    inspector.notifies("the session is", state);
                    listener.accept(state, session);
                }));
    }

    /**
     * Returns a client of another group, as {@link ReplicaClient#inGroup} does.
     *
     * @since 0.4.0
     */
    public <D, Q> NodeClient<D, Q> inGroup(String name, ReplicaSpec<D, Q, ?> spec) {
        return new NodeClient<>(new ClientCore<>(core.transport().inGroup(name), name, spec.codecs()), inspector);
    }

    /** Returns a promise of the index of the latest command, as {@link ReplicaClient#index} does. */
    public Promise<Long> index() {
        return core.index(ClientCore.DEFAULT_TIMEOUT);
    }

    /**
     * Passes the events after an index to a listener, as {@link ReplicaClient#watch} does.
     *
     * @param listener receives each event, and returns whether the watch should continue
     * @return a promise of the index of the event at which the listener ended the watch. It fails if the watch does.
     */
    public Promise<Long> watch(String prefix, long after, Predicate<? super Published<R>> listener) {
        var ended = new Promise<Long>();
        poll(prefix, after, 0, listener, ended);
        return ended;
    }

    private void poll(
            String prefix, long after, long identity, Predicate<? super Published<R>> listener, Promise<Long> ended) {
        core.poll(prefix, after, identity).page().whenDone(outcome -> {
            if (!(outcome instanceof Outcome.Ok<ClientCore.Page<R>>(var page))) {
                ended.complete(outcome.map(ClientCore.Page::index));
                return;
            }
            for (var event : page.events()) {
                inspector.notifies("a watch delivers", event);
                if (!listener.test(event)) {
                    ended.complete(new Outcome.Ok<>(event.index()));
                    return;
                }
            }
            poll(prefix, page.index(), page.identity(), listener, ended);
        });
    }
}
