package dev.gyre.net.host;

import dev.gyre.core.EventSender;
import dev.gyre.core.MemoryStorage;
import dev.gyre.core.NodeProblem;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.config.InvalidSetting;
import dev.gyre.core.health.Health;
import dev.gyre.core.health.Severity;
import dev.gyre.core.host.DirectoryStorage;
import dev.gyre.core.host.Readiness;
import dev.gyre.core.host.realtime.ExternalSignals;
import dev.gyre.core.host.realtime.Inbox;
import dev.gyre.core.host.realtime.RealTimeNode;
import dev.gyre.core.log.FailureText;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.core.thread.LastSteps;
import dev.gyre.net.Address;
import dev.gyre.net.NetOptions;
import dev.gyre.net.NetSettings;
import dev.gyre.net.NetStatus;
import dev.gyre.net.metrics.BoundRegistry;
import dev.gyre.net.metrics.NodeMonitor;
import dev.gyre.net.metrics.PrometheusExporter;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A running node: its thread, which executes the service and serves the connections to peers, and its life cycle from
 * start to shutdown. {@code NetNode} documents the contract of the public methods.
 *
 * @param <M> the payloads of the service
 * @param <S> its signals
 */
public final class NodeRuntime<M, S> {

    /**
     * How long an idle node polls before it sleeps: longer than the reply of a busy peer takes, and cheaper than a
     * wake-up.
     */
    private static final Duration SPIN = Duration.ofNanos(10_000);

    private static final Logger log = SafeLogger.of(NodeRuntime.class);

    private final NetSettings settings;
    private final PayloadTypes<M> types;
    private final ServiceFactory<M, S> factory;
    private final Thread thread;
    private final NodeNetwork network;
    private final Inbox<?> queue;
    private final InProcessCalls<M> calls;
    private final RemoteNodes remotes;
    private final NodeMonitor monitor;
    private final HealthMonitor healthMonitor;
    private final PrometheusExporter exporter = new PrometheusExporter(this::bindTo);
    private final ExternalSignals externalSignals;

    /** Completed with the service's signal sender once the service has been created. */
    private final CompletableFuture<EventSender<S>> started = new CompletableFuture<>();

    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private volatile @Nullable Throwable failure;

    /** Guards itself and {@link #isUnbound}. */
    private final Map<MeterRegistry, BoundRegistry> registries = new HashMap<>();

    private boolean isUnbound;

    private NodeRuntime(
            NetSettings settings,
            NetOptions options,
            RemoteNodes.Directory remotes,
            PayloadTypes<M> types,
            ServiceFactory<M, S> factory) {
        this.settings = settings;
        this.types = types;
        this.factory = factory;
        // Netty caches buffers only for threads of this class.
        this.thread = new FastThreadLocalThread(this::run, "gyre-" + settings.nodeId());
        this.network = new NodeNetwork(settings, options, thread);
        this.queue = network.inbox().queue();
        this.externalSignals = new ExternalSignals(queue, thread);
        this.calls = new InProcessCalls<>(settings.nodeId(), types, network.inbox());
        this.remotes = new RemoteNodes(settings.nodeId(), remotes, network.inbox());
        this.monitor = new NodeMonitor(settings.nodeId(), new Health(System::nanoTime, options.stallTimeout()));
        this.healthMonitor = new HealthMonitor(
                settings.nodeId(),
                monitor.health(),
                network.security()::certificate,
                network.security()::reload,
                this::transition);
        thread.setDaemon(true);
    }

    /** Starts a node, and returns when its service has been created. */
    public static <M, S> NodeRuntime<M, S> start(
            NetSettings settings,
            NetOptions options,
            RemoteNodes.Directory remotes,
            PayloadTypes<M> types,
            ServiceFactory<M, S> factory) {
        for (var id : nodeIds(settings)) {
            if (remotes.callable().containsKey(id)) {
                throw new IllegalArgumentException(id + " is both a node of this cluster and a remote node:"
                        + " remove it from the remotes, or give the remote node another id there");
            }
        }
        if (settings.isInMemory() && settings.folder().isPresent()) {
            throw new IllegalArgumentException(settings.nodeId() + " has both --in-memory and the data folder "
                    + settings.folder().get() + ": remove one of them");
        }
        var node = new NodeRuntime<>(settings, options, remotes, types, factory);
        node.network.warnings().forEach(warning -> log.warn("{}: {}", settings.nodeId(), warning));
        node.thread.start();
        try {
            node.started.join();
        } catch (CompletionException e) {
            throw new IllegalStateException(
                    "the service of " + settings.nodeId() + " could not be created: " + e.getCause(), e.getCause());
        }
        return node;
    }

    /** Returns the ids of the node and its configured peers, sorted so that all nodes see the same order. */
    public static List<String> nodeIds(NetSettings settings) {
        var ids = new TreeSet<>(settings.peers().keySet());
        ids.add(settings.nodeId());
        return List.copyOf(ids);
    }

    public Address address() {
        return network.address();
    }

    public Optional<Address> httpAddress() {
        return network.httpAddress();
    }

    public Optional<Address> probesAddress() {
        return network.probesAddress();
    }

    public NetStatus status() {
        return network.status();
    }

    /** Adds the node's meters to a registry until the node ends. */
    public void bindTo(MeterRegistry target) {
        var registry = new BoundRegistry(target);
        synchronized (registries) {
            if (isUnbound || registries.putIfAbsent(target, registry) != null) {
                return;
            }
        }
        network.meters().bindTo(registry);
        monitor.bindTo(registry);
        healthMonitor.bindTo(registry);
    }

    private void unbindMeters() {
        synchronized (registries) {
            isUnbound = true;
            registries.values().forEach(BoundRegistry::close);
        }
    }

    public Readiness readiness() {
        return new Readiness(
                healthMonitor.notReadyReasons(), ended.isDone() ? List.of() : healthMonitor.findings(Severity.WARNING));
    }

    private Optional<Problem> transition() {
        var cause = failure;
        if (cause != null || ended.isDone()) {
            return Optional.of(
                    NodeProblem.NODE_STOPPING.problem("the node has stopped" + (cause == null ? "" : ": " + cause)));
        }
        if (!started.isDone()) {
            return Optional.of(NodeProblem.NODE_STARTING.problem("the node is starting"));
        }
        return queue.isStopping() || network.inbox().isClosed()
                ? Optional.of(NodeProblem.NODE_STOPPING.problem("the node is shutting down"))
                : Optional.empty();
    }

    public CompletableFuture<Outcome<M>> call(M payload, Duration timeout) {
        return calls.call(payload, timeout);
    }

    public void signal(S signal) {
        var signals = started.join();
        externalSignals.send(() -> signals.send(signal));
    }

    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    public boolean stop(Duration timeout) {
        queue.stop();
        try {
            ended.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            log.error("{} did not shut down gracefully within {}, and is stopped by force", settings.nodeId(), timeout);
            queue.kill();
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException e) {
            return false; // the node has failed; the cause has been logged, and ended() reports it
        }
    }

    private void run() {
        var end = new LastSteps(
                healthMonitor::close,
                network::close,
                remotes::close,
                calls::failAll,
                exporter::close,
                this::unbindMeters,
                network.inbox()::markStopped,
                externalSignals::close,
                this::logFailure,
                this::reportEnd);
        try {
            runService();
        } catch (Exception | Error e) {
            failure = e;
        }
        end.take();
    }

    private void logFailure() {
        if (failure != null && started.isDone()) {
            log.error("{} has stopped because of a fatal error", settings.nodeId(), FailureText.forLog(failure));
        }
    }

    private void reportEnd() {
        var cause = failure;
        if (cause == null) {
            ended.complete(null);
        } else {
            started.completeExceptionally(cause);
            ended.completeExceptionally(cause);
        }
    }

    private void runService() throws InterruptedException {
        var nodeId = settings.nodeId();
        var setup =
                new RealTimeNode.Setup(nodeId, nodeIds(settings), settings.arguments(), "gyre-" + nodeId + "-", SPIN);
        var transport = new NetTransport(nodeId, network, calls, remotes, monitor);
        try (var node = new RealTimeNode(setup, queue, transport, this::openStorage)) {
            network.start(new StatusReporter(network, healthMonitor, exporter));
            var signals = new CompletableFuture<EventSender<S>>();
            node.start(types, (ServiceFactory<M, S>) context -> {
                signals.complete(context.signals());
                return factory.create(context);
            });
            network.inbox().useProtocols(node::protocolOf);
            network.inbox().reportArrivalsTo(node::arriving);
            transport.flush();
            started.complete(signals.join());
            healthMonitor.start();
            node.run();
            healthMonitor.checkFiles().ifPresent(loss -> {
                throw new StorageException(StorageException.Kind.FAILED, loss);
            });
        }
    }

    private Storage openStorage(Consumer<Runnable> syncs, Consumer<Runnable> loop) {
        if (settings.isInMemory()) {
            return new MemoryStorage();
        }
        if (settings.folder().isEmpty()) {
            throw new InvalidSetting(
                    settings.nodeId() + " stores data, but has no folder for it: set --data-dir"
                            + " (NetSettings.dataIn), or --in-memory (NetSettings.inMemory) to lose the data when the node stops");
        }
        var folder = settings.folder().get().resolve(Storage.checkName(settings.nodeId()));
        var storage = new DirectoryStorage(folder, syncs, loop);
        healthMonitor.watch(storage);
        return storage;
    }
}
