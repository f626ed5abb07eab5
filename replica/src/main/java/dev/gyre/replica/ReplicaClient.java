package dev.gyre.replica;

import dev.gyre.admin.Cluster;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.RpcError;
import dev.gyre.net.NetClient;
import dev.gyre.net.NetClientOptions;
import dev.gyre.raft.RaftProblem;
import dev.gyre.replica.client.ClientCore;
import dev.gyre.replica.state.Codecs;
import dev.gyre.replica.thread.FutureBridge;
import dev.gyre.replica.thread.NetTransport;
import dev.gyre.replica.thread.WatchThread;
import dev.gyre.replica.wire.Wire;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client of a replicated {@link Machine}. It finds the members that can serve, and retries through failovers without
 * ever applying a command twice.
 *
 * <pre>{@code
 * try (var client = ReplicaClient.connect(addresses, Counter.class)) {
 *     long total = client.submit(new Add(5)).join();
 *     // …
 * }
 * }</pre>
 *
 * <h2>Failures</h2>
 *
 * <p>A future completes exceptionally with an {@link RpcError}. If that {@linkplain RpcError#isDefinite is definite},
 * the command has had no effect and will have none: the machine refused it, it was malformed or not allowed, or it was
 * never sent. Otherwise the command has been applied once or not at all. That happens if no majority is reachable until
 * the timeout, if the client is closed, or if the reply cannot be encoded.
 *
 * <h2>Threads</h2>
 *
 * <p>This class is thread-safe, and one instance can serve a whole application. Its commands are applied in the order in
 * which they were submitted, and those that wait together travel together. A command that fails does not hold up the
 * later ones, and is never applied after them. Futures are completed on a virtual thread, and their callbacks may block:
 * the others are then completed on further threads. Cancelling a future does not cancel its command.
 *
 * @param <C> the type of the commands
 * @param <R> the type of the replies and events
 */
public sealed class ReplicaClient<C, R> implements AutoCloseable permits Replica {
    private static final Logger log = LoggerFactory.getLogger(ReplicaClient.class);

    private final FutureBridge bridge;
    private final ClientCore<C, R> core;
    private final Duration timeout;
    private final Runnable release;

    ReplicaClient(FutureBridge bridge, ClientCore<C, R> core, Duration timeout, Runnable release) {
        this.timeout = timeout;
        this.bridge = bridge;
        this.core = core;
        this.release = release;
    }

    /**
     * Creates a client without TLS or credentials, for a machine whose commands and replies are JSON. It does not
     * connect until the first request.
     *
     * @param addresses the addresses of one or more members, separated by commas. The client discovers the others.
     * @param machine the class of the machine, from which only the types of its commands and replies are taken
     * @throws IllegalArgumentException if an address is malformed, or the types cannot be converted to JSON
     */
    public static <C, R> ReplicaClient<C, R> connect(String addresses, Class<? extends Machine<C, R>> machine) {
        return connect(
                addresses,
                Wire.MAIN,
                Codecs.of(machine, Optional.empty(), Optional.empty()),
                NetClientOptions.DEFAULT,
                ClientCore.DEFAULT_TIMEOUT);
    }

    /**
     * Creates a client with the codecs of {@code spec}, and the TLS configuration and credentials of {@code options}.
     * It does not connect until the first request, and never creates a machine. It keeps to the given addresses only if
     * it does not {@linkplain NetClientOptions#withFollowLeader follow the leader}.
     *
     * @param addresses the addresses of one or more members, separated by commas. The client discovers the others.
     * @throws IllegalArgumentException if an address is malformed, or the types cannot be converted to JSON
     */
    public static <C, R> ReplicaClient<C, R> connect(
            String addresses, ReplicaSpec<C, R, ?> spec, NetClientOptions options) {
        return connect(addresses, Wire.MAIN, spec.codecs(), options, ClientCore.DEFAULT_TIMEOUT);
    }

    /**
     * Creates a client with the codecs of {@code spec}, and with the addresses, credentials, timeout and
     * {@linkplain Cluster#withGroup group} of {@code cluster}. It does not connect until the first request.
     *
     * @throws IllegalArgumentException if the types cannot be converted to JSON
     * @since 0.3.0
     */
    public static <C, R> ReplicaClient<C, R> connect(Cluster cluster, ReplicaSpec<C, R, ?> spec) {
        var options = NetClientOptions.DEFAULT.withCredentials(cluster.credentials());
        return connect(
                cluster.addresses(), cluster.group().orElse(Wire.MAIN), spec.codecs(), options, cluster.timeout());
    }

    private static <C, R> ReplicaClient<C, R> connect(
            String addresses, String group, Codecs<C, R> codecs, NetClientOptions chosen, Duration timeout) {
        var options = chosen.withDiscovery(chosen.discoversMembers() || chosen.followsLeader());
        var transport = new NetTransport(
                NetClient.to(addresses, Wire.class, options),
                codecs.json(),
                () -> NetClient.to(addresses, ReplicaProtocol.class, options));
        return new ReplicaClient<>(
                new FutureBridge(transport, transport, () -> false),
                new ClientCore<>(transport, group, codecs),
                timeout,
                transport::close);
    }

    /**
     * Applies a command exactly once, as {@link #submit(Object, Duration)} does with this client's timeout. That is 30
     * seconds, unless it comes from a {@link Cluster}.
     */
    public final CompletableFuture<R> submit(C command) {
        return submit(command, timeout);
    }

    /**
     * Applies a command exactly once, and returns a future of the machine's reply. When the future succeeds, a majority
     * of the members has stored the command. The command is encoded before this method returns.
     *
     * @param timeout the time after which the client stops retrying; must be positive
     * @throws IllegalArgumentException if the timeout is not positive, or the command cannot be encoded
     */
    public final CompletableFuture<R> submit(C command, Duration timeout) {
        return bridge.submit(core, core.encode(command), ClientCore.requirePositive(timeout));
    }

    /**
     * Applies a {@linkplain Machine#isQuery query} to a state that includes every command that was acknowledged before
     * this call. Nothing is written to the log. The client retries until its timeout. If the query throws, the future
     * fails with {@link ErrorCode#ABORT}.
     *
     * @throws IllegalArgumentException if the command cannot be encoded
     */
    public final CompletableFuture<R> query(C command) {
        var encoded = core.encode(command);
        return bridge.call(() -> core.query(encoded, timeout).map(Indexed::value));
    }

    /**
     * Applies a query like {@link #query}, and also returns the index from which a watch can keep its result current.
     *
     * @throws IllegalArgumentException if the command cannot be encoded
     * @since 0.3.0
     */
    public final CompletableFuture<Indexed<R>> queryIndexed(C command) {
        var encoded = core.encode(command);
        return bridge.call(() -> core.query(encoded, timeout));
    }

    /**
     * Registers a listener for the end of this client's {@linkplain Context#session session}, when it has expired or
     * been evicted, or the state has been restored. Whatever the machine has {@linkplain Machine#sessionEnded tied to it}
     * is then gone. The client notices this when it next uses the session, and opens a new one for further commands.
     *
     * @param listener receives the id of the session, on a virtual thread of its own
     * @since 0.3.0
     */
    public final void onSessionEnd(LongConsumer listener) {
        bridge.execute(() -> core.onSessionEnd(session -> Thread.startVirtualThread(() -> listener.accept(session))));
    }

    /**
     * Returns a future of the index of the latest command. A {@linkplain #watch watch} after this index receives the
     * events of all commands that are submitted once the future has completed.
     */
    public final CompletableFuture<Long> index() {
        return bridge.call(() -> core.index(timeout));
    }

    /**
     * Passes the events that the machine {@linkplain Context#publish publishes} to a listener: each one once and in
     * order, through any number of failovers. The listener runs on a virtual thread of the watch, and may block. If it
     * falls behind the {@linkplain ReplicaSpec#withEventHistory retained history}, the watch fails rather than skips.
     *
     * <pre>{@code
     * var watch = client.watch("leases/", client.index().join(), published -> seen.add(published.event()));
     * }</pre>
     *
     * @param prefix the beginning of the topics to watch; the empty string matches all
     * @param after the index after which the events start: 0, or one from {@link #index}, {@link Indexed}, {@link Watch#index} or
     *     {@link Context#index}
     * @throws IllegalArgumentException if {@code after} is negative
     */
    public final Watch watch(String prefix, long after, Consumer<? super Published<R>> listener) {
        if (after < 0) {
            throw new IllegalArgumentException("the index after which to watch must not be negative, but was " + after);
        }
        return WatchThread.start(bridge, core, prefix, after, listener);
    }

    /**
     * Closes the client's session and connections, which takes at most about a second. Its watches end, and commands
     * that are in progress complete with an unknown outcome. Calling this again has no effect.
     */
    @Override
    public void close() {
        try {
            bridge.call(core::close).join();
        } catch (CompletionException e) {
            log.debug("the session could not be closed, and will expire instead", e);
        }
        bridge.end(RaftProblem.CLIENT_CLOSED.problem("the client has been closed"));
        release.run();
    }
}
