package dev.gyre.net;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.EventSender;
import dev.gyre.core.MemoryStorage;
import dev.gyre.core.Outcome;
import dev.gyre.core.Service;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.Storage;
import dev.gyre.core.codec.Json;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.host.DirectoryStorage;
import dev.gyre.core.host.realtime.Inbox;
import dev.gyre.core.host.realtime.RealTimeNode;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node on a real network, inside an application: it has a port where its peers and clients come in, and a thread of its own.
 *
 * <pre>{@code
 * var settings = NetSettings.of("n0").listeningAt("localhost:7000").withPeers("n1=localhost:7001");
 * try (var node = NetNode.start(settings, Msg.class, EchoService::new)) {
 *     var outcome = node.call(new Echo("hello"), Duration.ofSeconds(1)).get();
 * }
 * }</pre>
 *
 * <p>A node that breaks an invariant or loses its disk ends alone; {@link #ended} tells why. For any thread, except that the node's own cannot wait for its end.
 *
 * @param <M> the payloads of the node's service
 * @param <S> its local signals
 */
public final class NetNode<M, S> implements AutoCloseable {
    /** At a million messages a second the node may stand still for 60 ms, as long as a slow sync, before one is dropped. */
    private static final int INBOX_MESSAGES = 1 << 16;

    /** As on other hosts: longer than an answer of a node that is awake takes, and less than it costs to be woken. */
    private static final Duration SPIN = Duration.ofNanos(10_000);

    private static final Logger log = LoggerFactory.getLogger(NetNode.class);

    private final NetSettings settings;
    private final PayloadTypes<M> types;
    private final ServiceFactory<M, S> factory;
    private final Inbox<InboundMessage> inbox;
    private final Semaphore roomForSignals = new Semaphore(INBOX_MESSAGES);
    private final Door door = new Door();
    private final ConnectionManager wire;
    private final InProcessCalls<M> calls;
    private final NodeMonitor monitor;
    private final PrometheusExporter exporter = new PrometheusExporter(this::bindTo);
    private final Thread thread;
    private final CompletableFuture<EventSender<S>> ready = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private NetNode(NetSettings settings, NetOptions options, PayloadTypes<M> types, ServiceFactory<M, S> factory) {
        this.settings = settings;
        this.types = types;
        this.factory = factory;
        this.thread =
                new FastThreadLocalThread(this::run, "gyre-" + settings.nodeId()); // has a cache of Netty's buffers
        this.monitor = new NodeMonitor(settings.nodeId());
        this.wire = new ConnectionManager(settings, options, door, new Operating(), thread);
        this.inbox = Inbox.polling(INBOX_MESSAGES, wire.peers().loop());
        this.calls = new InProcessCalls<>(settings.nodeId(), types, door);
        thread.setDaemon(true);
    }

    /**
     * Starts a node, and returns when its service has been made. Peers are connected to in the background, now and whenever they come back.
     *
     * @param payloads the sealed interface of the service's payloads
     * @param factory makes the service, on the node's thread
     * @throws IllegalArgumentException when the settings or the payloads are not right
     * @throws IllegalStateException when the port cannot be had, or the service could not be made
     */
    public static <M, S> NetNode<M, S> start(NetSettings settings, Class<M> payloads, ServiceFactory<M, S> factory) {
        return start(settings, NetOptions.DEFAULT, payloads, factory);
    }

    /**
     * Starts a node with client authentication, limits or further ports, and returns when its service has been created.
     *
     * @param payloads the sealed interface of the service's payloads
     * @param factory creates the service, on the node's thread
     * @throws IllegalArgumentException if the settings, the options, the files they name or the payloads are unusable
     * @throws IllegalStateException if a port cannot be bound, or the service could not be created
     */
    public static <M, S> NetNode<M, S> start(
            NetSettings settings, NetOptions options, Class<M> payloads, ServiceFactory<M, S> factory) {
        settings.requireSafe();
        var node = new NetNode<>(settings, options, PayloadTypes.of(payloads).requireWire(), factory);
        node.wire.warnings().forEach(warning -> log.warn("{}: {}", settings.nodeId(), warning));
        node.thread.start();
        try {
            node.ready.join();
        } catch (CompletionException e) {
            throw new IllegalStateException(
                    "the service of " + settings.nodeId() + " could not be made: " + e.getCause(), e.getCause());
        }
        return node;
    }

    /** Starts a node whose service needs nothing of its context. */
    public static <M, S> NetNode<M, S> start(
            NetSettings settings, Class<M> payloads, Supplier<? extends Service<M, S>> factory) {
        return start(settings, payloads, (ServiceFactory<M, S>) node -> factory.get());
    }

    /** Starts a node with options, whose service needs nothing of its context. */
    public static <M, S> NetNode<M, S> start(
            NetSettings settings, NetOptions options, Class<M> payloads, Supplier<? extends Service<M, S>> factory) {
        return start(settings, options, payloads, (ServiceFactory<M, S>) node -> factory.get());
    }

    /** Where the node listens, with the port that the system gave. */
    public Address address() {
        return wire.address();
    }

    /**
     * Asks the service as a client with every role does, and promises its answer. The payload is passed by reference and must not change. The future never fails; its outcome is
     * unknown if no answer comes in time, or before the node has ended.
     *
     * @param timeout how long to wait, above zero
     * @throws IllegalArgumentException when the payload is none of the service's
     */
    public CompletableFuture<Outcome<M>> call(M payload, Duration timeout) {
        return calls.call(payload, timeout);
    }

    /**
     * Brings something into the service as one of its signals: the result of another thread, for instance. Does nothing when the node has ended. While 65,536 signals are waiting for the node, the calling thread waits too.
     */
    public void signal(S signal) {
        var signals = ready.join();
        if (Thread.currentThread().equals(thread)) {
            inbox.perform(() -> signals.send(signal)); // it would wait for itself
            return;
        }
        roomForSignals.acquireUninterruptibly();
        if (ended.isDone()) {
            roomForSignals.release(); // for the next thread that waits
            return;
        }
        inbox.perform(() -> {
            roomForSignals.release();
            signals.send(signal);
        });
    }

    /** How the node is connected. */
    public NetStatus status() {
        return wire.status();
    }

    /** Where the node answers over HTTP, if it does. */
    public Optional<Address> httpAddress() {
        return wire.httpAddress();
    }

    /** Returns the address of the port for health probes and metrics, if the node has one. */
    public Optional<Address> probesAddress() {
        return wire.probesAddress();
    }

    /** Adds the node's meters to a registry: those that it also shows over HTTP. */
    public void bindTo(MeterRegistry registry) {
        new NetMeters(wire).bindTo(registry);
        monitor.bindTo(registry);
    }

    /** Is completed when the node has ended: normally if somebody wanted it, else with the reason. */
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    /**
     * Lets the node end in good order: it hands over what others can go on with, answers what is open, tells its service of the end, and closes its connections.
     *
     * @param patience how long that may take; then it ends without
     * @return whether it has ended in good order
     */
    public boolean stop(Duration patience) {
        inbox.stop();
        try {
            ended.get(patience.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            log.error("{} has not ended within {}: it ends without handing over", settings.nodeId(), patience);
            inbox.kill();
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException e) {
            return false; // it had ended before, and whoever asked was told
        }
    }

    /** Stops the node, with the patience of its settings. */
    @Override
    public void close() {
        stop(settings.stopTimeout());
    }

    /** What the node's thread does at the moment. */
    StackTraceElement[] stack() {
        return thread.getStackTrace();
    }

    private void run() {
        @Nullable Throwable cause = null;
        try {
            live();
        } catch (Exception | Error e) {
            cause = e;
        }
        door.close();
        wire.close();
        calls.end();
        exporter.close();
        if (cause == null) {
            ended.complete(null);
        } else {
            if (ready.isDone()) {
                log.error("{} has ended, as it cannot go on", settings.nodeId(), cause);
            }
            ready.completeExceptionally(cause);
            ended.completeExceptionally(cause);
        }
        roomForSignals.release();
    }

    private void live() throws InterruptedException {
        var setup = new RealTimeNode.Setup(
                settings.nodeId(), settings.nodeIds(), settings.arguments(), "gyre-" + settings.nodeId() + "-", SPIN);
        var transport = new NetTransport(settings.nodeId(), inbox, wire, calls, monitor);
        try (var node = new RealTimeNode(setup, inbox, transport, this::openFiles)) {
            wire.begin();
            var signals = new CompletableFuture<EventSender<S>>();
            node.start(types, (ServiceFactory<M, S>) context -> {
                signals.complete(context.signals());
                return factory.create(context);
            });
            door.node = node;
            transport.flush();
            ready.complete(signals.join());
            node.live();
        }
    }

    private Storage openFiles(Consumer<Runnable> syncs, Consumer<Runnable> loop) {
        return settings.folder()
                .<Storage>map(folder ->
                        new DirectoryStorage(folder.resolve(Storage.checkName(settings.nodeId())), syncs, loop))
                .orElseGet(() -> {
                    log.warn(
                            "{} has no --data-dir: its files are kept in memory and are lost when it stops",
                            settings.nodeId());
                    return new MemoryStorage();
                });
    }

    /** What operators are told over HTTP. */
    private final class Operating implements HttpRoutes.Operations {
        /** What a service with Raft in it is asked for its replicas. */
        private static final String REPLICAS = "raft_replicas";

        /** What a service with a dataflow in it is asked for how that stands. */
        private static final String JOB = "job_status";

        @Override
        public List<String> notReadyReasons() {
            if (!ready.isDone()) {
                return List.of("the node is starting");
            }
            return inbox.isStopping() || door.isClosed
                    ? List.of("the node is shutting down")
                    : monitor.notReadyReasons();
        }

        @Override
        public String status() {
            ObjectNode status = Json.MAPPER.valueToTree(wire.status());
            var reasons = notReadyReasons();
            reasons.forEach(status.put("isReady", reasons.isEmpty()).putArray("notReady")::add);
            wire.warnings().forEach(status.putArray("warnings")::add);
            status.put("authenticatesClients", wire.security().authenticator().isEnabled())
                    .put("maxConnections", wire.slots().limits().clients());
            return status.put("isReplicated", door.protocolOf(REPLICAS) != null)
                    .put("hasJob", door.protocolOf(JOB) != null)
                    .toString();
        }

        @Override
        public String metrics() {
            return exporter.scrape();
        }
    }

    /** Where messages come in, from the first to the last one that the node takes. */
    private final class Door implements InboundSink {
        private volatile @Nullable RealTimeNode node;
        private volatile boolean isClosed;

        @Override
        public boolean offer(InboundMessage arrival) {
            if (isClosed || !inbox.offer(arrival)) {
                return false;
            }
            inbox.wake();
            return true;
        }

        @Override
        public String refusal(String nodeId) {
            if (ended.isDone()) {
                return nodeId + " has stopped";
            }
            return isClosed ? nodeId + " is shutting down" : nodeId + " is overloaded: its inbox is full";
        }

        @Override
        public void close() {
            isClosed = true;
        }

        @Override
        public @Nullable PayloadTypes<?> protocolOf(String type) {
            var started = node;
            return started == null ? null : started.protocolOf(type);
        }
    }
}
