package dev.gyre.net;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Service;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.config.Configuration;
import dev.gyre.core.config.Help;
import dev.gyre.core.config.InvalidSetting;
import dev.gyre.core.config.Variables;
import dev.gyre.core.host.HostHandle;
import dev.gyre.core.host.Readiness;
import dev.gyre.net.channel.NettyScope;
import dev.gyre.net.channel.NettyVersion;
import dev.gyre.net.host.NodeRuntime;
import dev.gyre.net.host.RemoteNodes;
import dev.gyre.net.training.AotCache;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A node that runs inside an application and communicates over TCP. It executes one {@link Service}, connects to its
 * peers, and accepts peers and clients at one port.
 *
 * <pre>{@code
 * var settings = NetSettings.of("n0").listeningAt("localhost:0").httpAt("localhost:0");
 * try (var node = NetNode.start(settings, Msg.class, Counter::new)) {
 *     Outcome<Msg> outcome = node.call(new Add(5), Duration.ofSeconds(10)).join();
 *     // …
 * }
 * }</pre>
 *
 * <p>The application reaches the service with {@link #call}, which is a request with a reply, and {@link #signal},
 * which has no reply. Other programs use a {@link NetClient}. One process may run several nodes.
 *
 * <h2>Threads</h2>
 *
 * <p>Each node has a thread of its own, on which the service is created and handles all of its events. That thread also
 * serves the connections to peers, so a service that blocks for five seconds loses them until it continues. It is a
 * daemon thread: an application that has nothing else to do must wait for {@link #ended}, or the JVM exits. The node
 * installs no shutdown hook or signal handler.
 *
 * <p>This class is thread-safe. The node's own thread must not call {@link #stop} or {@link #close}, or wait for a
 * future of this class, because it would wait for itself.
 *
 * <h2>Failures</h2>
 *
 * <p>An exception from the service fails only the request that it was handling. A broken invariant, a storage failure
 * or an error of the JVM stops the node, but neither the application nor its other nodes; {@link #ended} then reports
 * the cause. A node cannot be restarted. Start a new one with the same settings instead.
 *
 * @param <M> the sealed interface of the messages that the service sends and receives
 * @param <S> the type of the service's local signals, or {@code Void} if it has none
 */
public final class NetNode<M, S> implements HostHandle {
    private final NodeRuntime<M, S> runtime;
    private final Duration stopTimeout;

    private NetNode(NodeRuntime<M, S> runtime, Duration stopTimeout) {
        this.runtime = runtime;
        this.stopTimeout = stopTimeout;
    }

    /**
     * Starts a node with {@link NetOptions#DEFAULT}, and so without client authentication unless its
     * {@linkplain NetSettings#fromCommandLine command line} asks for it. See {@link
     * #start(NetSettings, NetOptions, Class, ServiceFactory)} for details.
     *
     * @param payloads the sealed interface of the service's messages
     * @param factory creates the service, on the node's thread
     * @throws IllegalArgumentException if the settings, the files that they name or {@code payloads} are unusable
     * @throws IllegalStateException if Netty is older than 4.2.7, a port cannot be bound, or the factory throws
     */
    public static <M, S> NetNode<M, S> start(NetSettings settings, Class<M> payloads, ServiceFactory<M, S> factory) {
        return start(settings, NetOptions.DEFAULT, payloads, factory);
    }

    /**
     * Starts a node, and returns when its ports are open and its service has been created.
     *
     * <p>This method does not wait for peers. The node connects to them in the background, and reconnects whenever a
     * connection is lost; {@link #status} shows the progress. A replicated service may therefore refuse requests at
     * first, until it has elected a leader.
     *
     * @param payloads the sealed interface of the service's messages
     * @param factory creates the service, on the node's thread
     * @throws IllegalArgumentException if the settings, the options, the files that they name or {@code payloads} are
     *     unusable. This includes listening at an address that other machines can reach without
     *     {@linkplain NetSettings#securedBy TLS} and client authentication, unless that is {@linkplain NetSettings#insecure() allowed}, an unknown {@code GYRE_} variable, and one
     *     such as {@code GYRE_AUTH_TOKENS} or {@code GYRE_DATA_DIR} that asks for what the node would lack.
     * @throws IllegalStateException if Netty is older than 4.2.7, a port cannot be bound, the JVM's AOT cache was
     *     trained with other jars, or the factory throws; its exception is then the cause. A factory that opens the
     *     node's storage throws unless the settings have {@link NetSettings#dataIn} or {@link NetSettings#inMemory}
     */
    public static <M, S> NetNode<M, S> start(
            NetSettings settings, NetOptions options, Class<M> payloads, ServiceFactory<M, S> factory) {
        var config = settings.configuration();
        if (config.isEmpty()) {
            var variables = Variables.ofProcess();
            variables.refuseFor(SettingsParser.lackingProtection(settings, options));
            variables.warnOfIgnored(settings.nodeId());
        }
        var parser = new SettingsParser(config.orElse(Configuration.NONE));
        try {
            return launch(parser.applyTo(settings), parser.applyTo(options), payloads, parser.configuring(factory));
        } catch (IllegalStateException e) {
            if (config.isPresent() && e.getCause() instanceof InvalidSetting wrong) {
                throw Help.exit(wrong); // as NetSettings.fromCommandLine does for the settings that it can check
            }
            throw e;
        }
    }

    /** Starts a node whose flags have already been applied to its settings and options. */
    static <M, S> NetNode<M, S> launch(
            NetSettings settings, NetOptions options, Class<M> payloads, ServiceFactory<M, S> factory) {
        AotCache.checkThisProcess();
        NettyVersion.check();
        var types = PayloadTypes.of(payloads).requireWire();
        var remotes = new HashMap<String, RemoteNodes.Remote>();
        options.remotes()
                .forEach((id, remote) -> remotes.put(id, new RemoteNodes.Remote(remote.address(), remote.client())));
        var directory = new RemoteNodes.Directory(remotes, options.undeclared());
        var runtime = NettyScope.call(() -> NodeRuntime.start(settings, options, directory, types, factory));
        return new NetNode<>(runtime, settings.stopTimeout());
    }

    /**
     * Starts a node with {@link NetOptions#DEFAULT}, for a service that does not need its
     * {@link dev.gyre.core.NodeContext NodeContext}. See {@link #start(NetSettings, NetOptions, Class, ServiceFactory)}
     * for details.
     *
     * @param payloads the sealed interface of the service's messages
     * @param factory creates the service, on the node's thread
     * @throws IllegalArgumentException if the settings, the files that they name or {@code payloads} are unusable
     * @throws IllegalStateException if Netty is older than 4.2.7, a port cannot be bound, or the factory throws
     */
    public static <M, S> NetNode<M, S> start(
            NetSettings settings, Class<M> payloads, Supplier<? extends Service<M, S>> factory) {
        return start(settings, payloads, (ServiceFactory<M, S>) node -> factory.get());
    }

    /**
     * Starts a node for a service that does not need its {@link dev.gyre.core.NodeContext NodeContext}. See {@link
     * #start(NetSettings, NetOptions, Class, ServiceFactory)} for details.
     *
     * @param payloads the sealed interface of the service's messages
     * @param factory creates the service, on the node's thread
     * @throws IllegalArgumentException if the settings, the options, the files that they name or {@code payloads} are
     *     unusable
     * @throws IllegalStateException if Netty is older than 4.2.7, a port cannot be bound, or the factory throws
     */
    public static <M, S> NetNode<M, S> start(
            NetSettings settings, NetOptions options, Class<M> payloads, Supplier<? extends Service<M, S>> factory) {
        return start(settings, options, payloads, (ServiceFactory<M, S>) node -> factory.get());
    }

    /**
     * Returns the address at which the node accepts peers and JSON-lines clients such as {@link NetClient}. If the
     * settings specify port 0, the result has the port that the operating system chose.
     */
    public Address address() {
        return runtime.address();
    }

    /**
     * Returns the address of the HTTP port with its actual port number, or an empty result if
     * {@link NetSettings#httpAt} was not used.
     */
    public Optional<Address> httpAddress() {
        return runtime.httpAddress();
    }

    /**
     * Returns the address of the port for health probes and metrics with its actual port number, or an empty result if
     * {@link NetOptions#withProbes} was not used.
     */
    public Optional<Address> probesAddress() {
        return runtime.probesAddress();
    }

    /**
     * Sends a request to the service of this node, without using the network. The method does not block. The request is
     * delivered at most once: it is never retried, and never sent to another node unless the service forwards it.
     *
     * <p>The service sees a client with the id {@code c0} that has every client role, even if the node authenticates
     * other clients. The request and the reply are passed by reference, so neither may be modified afterwards. The
     * outcome is:
     *
     * <ul>
     *   <li>{@link Outcome.Ok} if the service replies in time;
     *   <li>{@link Outcome.Failed} with {@link ErrorCode#TEMPORARILY_UNAVAILABLE}, immediately, if the node is
     *       overloaded, no longer accepts requests because it is shutting down or has stopped, or has 65,536 unfinished
     *       calls;
     *   <li>{@link Outcome.Failed} if the service answers with a {@linkplain ErrorCode#definite definite} error. As in
     *       the previous case, the request had no effect;
     *   <li>{@link Outcome.Unknown} with {@link ErrorCode#TIMEOUT} if the timeout passes or the node stops before the
     *       reply. A timeout does not withdraw the request, which may still be executed;
     *   <li>{@link Outcome.Unknown} if the service answers with any other error, including its own codes, or throws an
     *       unexpected exception ({@link ErrorCode#CRASH}).
     * </ul>
     *
     * <p>The future is completed on the node's thread or, after a timeout, on another thread of Gyre's.
     * Its callbacks must not block.
     *
     * @param payload the request
     * @param timeout how long to wait for the reply; must be positive
     * @return a future that completes normally, at the latest when the timeout passes
     * @throws IllegalArgumentException if the timeout is not positive, or the payload is not one of the service's
     *     messages
     */
    public CompletableFuture<Outcome<M>> call(M payload, Duration timeout) {
        return runtime.call(payload, timeout);
    }

    /**
     * Delivers a value to the service as an {@link dev.gyre.core.Event.Signal Event.Signal}. This is the way for
     * another thread to pass a result or a notification to the service.
     *
     * <p>The method queues the signal by reference and returns without waiting for it to be handled. The signals of one
     * thread are delivered in order, but in no particular order relative to its {@linkplain #call calls}. While 65,536
     * signals are queued, the method blocks, and cannot be interrupted, until there is room or the node stops; the
     * node's own thread is exempt from this limit. Signals that the node has not handled when it stops, and later ones,
     * are discarded.
     */
    public void signal(S signal) {
        runtime.signal(signal);
    }

    /** Returns what {@code /health/ready} and the problems in {@code /status} say. It does not wait for the node's thread. */
    @Override
    public Readiness readiness() {
        return runtime.readiness();
    }

    /** Returns the current state of the node's connections. It does not wait for the node's thread. */
    public NetStatus status() {
        return runtime.status();
    }

    /**
     * Adds the node's meters to a Micrometer registry: those of its connections and those that its service registers,
     * now or later. They are the {@code gyre} meters of {@code /metrics}; the meters of the JVM are not added. Counters
     * include what happened before this call, but timers record only from this call on. The meters leave the registry when the node ends.
     */
    public void bindTo(MeterRegistry registry) {
        runtime.bindTo(registry);
    }

    /**
     * Returns a future that completes when the node has stopped and released its ports and files. It completes normally
     * if the node was stopped with {@link #stop} or {@link #close}, even by force, and exceptionally, with the cause,
     * if the node failed. Completing or cancelling the future does not affect the node.
     */
    @Override
    public CompletableFuture<Void> ended() {
        return runtime.ended();
    }

    /**
     * Shuts the node down gracefully, and waits until it has stopped. The node takes these steps:
     *
     * <ol>
     *   <li>It reports that it is not ready, and gives its components up to five seconds to hand over their duties. A
     *       Raft leader, for example, transfers its leadership.
     *   <li>It refuses new messages, handles those that it has already received, and waits for file operations and, for
     *       a limited time, background work.
     *   <li>It delivers {@link dev.gyre.core.Event.EndOfInput Event.EndOfInput} to the service. Requests that the
     *       service has not answered by the end of that event get no reply.
     *   <li>It writes the messages that are still queued, for up to two seconds, and closes its connections.
     * </ol>
     *
     * <p>If the timeout passes first, the node is made to stop as soon as its current event has been handled, and this
     * method returns without waiting for that; use {@link #ended} to wait. The method may be called more than once.
     *
     * @param timeout how long to wait for the graceful shutdown
     * @return true if the node stopped in time without a failure; false if the timeout passed, the node has failed, or
     *     the calling thread was interrupted, in which case the shutdown continues
     */
    @Override
    public boolean stop(Duration timeout) {
        return runtime.stop(timeout);
    }

    /**
     * Shuts the node down gracefully, as {@link #stop} does with the {@link NetSettings#stopTimeout() stopTimeout} of
     * its settings. A timeout or an earlier failure of the node is logged, not thrown.
     */
    @Override
    public void close() {
        stop(stopTimeout);
    }
}
