package dev.gyre.core.host;

import dev.gyre.core.InvariantViolation;
import dev.gyre.core.Network;
import dev.gyre.core.Service;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.StorageException;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.config.Configuration;
import dev.gyre.core.log.SafeLogger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;

/**
 * A host that runs several nodes inside the current JVM, each on its own thread and in real time. Use it to embed nodes
 * in an application, and for tests that need real threads or files.
 *
 * <pre>{@code
 * try (var host = LocalHost.of(3)) {
 *     host.startAll(Msg.class, Counter::new);
 *     var client = host.client(Msg.class);
 *     Outcome<Msg> outcome = client.call("n1", new Msg.Add(5), TIMEOUT).join();
 *     assertThat(outcome.orThrow()).isEqualTo(new Msg.Total(5));
 *
 *     host.kill("n1");
 *     host.start("n1", Msg.class, Counter::new);
 * }
 * }</pre>
 *
 * <p>Messages are passed by reference, so a payload must not be modified after it is sent. Messages from one node to
 * another arrive in order. They are lost only if the receiver is down or its inbox is {@linkplain #dropped full}. Files
 * are kept in memory unless {@link LocalSettings#dataIn} names a folder.
 *
 * <p>The nodes of a host may run different services. An id that starts with {@code c} may be used for a node outside
 * the cluster, such as a load generator, which the other nodes treat as a client.
 *
 * <p>A node that fails, for example with an {@link InvariantViolation} or a {@link StorageException}, stops without
 * affecting the others, and can be started again. The failure is logged, recorded in {@link #failures}, and passed to
 * the {@linkplain #onFailure listener}.
 *
 * <p>This class is thread-safe. If a node stops or kills itself from its own thread, the call returns without waiting.
 * The nodes run on daemon threads, so they do not keep the JVM alive.
 */
public final class LocalHost implements AutoCloseable {
    /** How long to wait for a node to stop. A step that takes longer is considered stuck. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    /** The number of failures retained for {@link #failures} and {@link #awaitFailure}. */
    private static final int MAX_FAILURES = 1000;

    private static final Logger log = SafeLogger.of(LocalHost.class);

    private final List<String> nodeIds;
    private final Optional<Application> application;
    private final LocalSettings settings;
    final LocalRouter router;
    private final Map<String, LocalNode<?, ?>> running = new ConcurrentHashMap<>();
    /** The end of the latest incarnation of each node that has been started. */
    private final Map<String, CompletableFuture<Void>> ends = new ConcurrentHashMap<>();
    /** All nodes whose threads may be alive, including those that have stopped and are cleaning up. */
    private final List<LocalNode<?, ?>> threads = new ArrayList<>();

    private final List<LocalClient<?>> clients = new CopyOnWriteArrayList<>();
    private final LinkedBlockingQueue<NodeFailure> unseen = new LinkedBlockingQueue<>(MAX_FAILURES);
    private final LinkedBlockingQueue<NodeFailure> failures = new LinkedBlockingQueue<>(MAX_FAILURES);
    private final AtomicLong defects = new AtomicLong();
    private final AtomicInteger lastClient = new AtomicInteger();
    private final Object lifecycle = new Object();
    private volatile Consumer<NodeFailure> onFailure = failure -> {};
    private boolean isClosed;

    /**
     * Creates a host for a cluster with the given node ids. No node is started.
     *
     * @param nodeIds the ids in the order in which every node will see them
     */
    public LocalHost(List<String> nodeIds, LocalSettings settings) {
        this(nodeIds, settings, Optional.empty());
    }

    private LocalHost(List<String> nodeIds, LocalSettings settings, Optional<Application> application) {
        this.application = application;
        this.nodeIds = List.copyOf(nodeIds);
        this.settings = settings;
        this.router = new LocalRouter(nodeIds);
    }

    /**
     * Creates a host with default settings for {@code count} nodes named {@code n0}, {@code n1} and so on. No node is
     * started.
     */
    public static LocalHost of(int count) {
        return of(count, LocalSettings.defaults());
    }

    /**
     * Creates a host with the given settings for {@code count} nodes named {@code n0}, {@code n1} and so on. No node is
     * started.
     */
    public static LocalHost of(int count, LocalSettings settings) {
        return new LocalHost(IntStream.range(0, count).mapToObj(i -> "n" + i).toList(), settings);
    }

    /**
     * Creates a host for all nodes of an application, which {@link #startAll()} starts. As on a network, a node is a client to those of
     * other roles, and its call to one that is down fails definitely.
     *
     * @since 0.6.0
     */
    public static LocalHost of(Application application, LocalSettings settings) {
        return new LocalHost(application.nodeIds(), settings, Optional.of(application));
    }

    /**
     * Starts all nodes of this host's application, and waits until every service has been created.
     *
     * @throws IllegalStateException if the host has no application or is closed, a node is already running, or a factory throws
     * @since 0.6.0
     */
    public void startAll() {
        var nodes = nodeIds.stream()
                .<LocalNode<?, ?>>map(id -> begin(id, programOf(id)))
                .toList();
        nodes.forEach(LocalHost::awaitReady);
    }

    /**
     * Starts or restarts a node of this host's application, and waits until its service has been created.
     *
     * @throws IllegalArgumentException if the application has no such node
     * @throws IllegalStateException if the host has no application or is closed, the node is already running, or the factory throws
     * @since 0.6.0
     */
    public void start(String id) {
        awaitReady(begin(id, programOf(id)));
    }

    private NodeLaunchSpec<?, ?> programOf(String id) {
        return program(application
                .orElseThrow(() -> new IllegalStateException("this host has no application: pass the service to start"))
                .roleOf(id));
    }

    private static <M, S> NodeLaunchSpec<M, S> program(ServiceRole<M, S> role) {
        return program(role.payloads(), role.factory(), List.of());
    }

    /** Returns the role of a node, unless that is a client or the host has no application. */
    Optional<ServiceRole<?, ?>> roleOf(String id) {
        return application.filter(any -> nodeIds.contains(id)).map(roles -> roles.roleOf(id));
    }

    /** Returns the ids of the cluster's nodes, whether or not they are running. */
    public List<String> nodeIds() {
        return nodeIds;
    }

    /**
     * Starts or restarts a node, and waits until its service has been created. Messages that arrive in the meantime are
     * queued.
     *
     * @param id one of {@link #nodeIds}, or an id that starts with {@code c}
     * @param payloads the sealed interface of the service's payloads
     * @param factory creates the service; it is called on the node's thread
     * @param arguments the value of {@link dev.gyre.core.NodeContext#arguments}
     * @throws IllegalArgumentException if {@code id} is not valid
     * @throws IllegalStateException if the node is already running, the factory throws, or the host is closed
     */
    public <M, S> void start(String id, Class<M> payloads, ServiceFactory<M, S> factory, String... arguments) {
        awaitReady(begin(id, program(payloads, factory, List.of(arguments))));
    }

    /**
     * Starts a node whose service does not need its context, as {@link #start(String, Class, ServiceFactory,
     * String...)} does.
     */
    public <M, S> void start(
            String id, Class<M> payloads, Supplier<? extends Service<M, S>> factory, String... arguments) {
        start(id, payloads, (ServiceFactory<M, S>) node -> factory.get(), arguments);
    }

    /**
     * Starts all nodes of the cluster with the same service, and waits until every service has been created. The
     * factory is called concurrently on the nodes' threads.
     *
     * @throws IllegalStateException if a node is already running, the factory throws, or the host is closed
     */
    public <M, S> void startAll(Class<M> payloads, ServiceFactory<M, S> factory, String... arguments) {
        var program = program(payloads, factory, List.of(arguments));
        var nodes = nodeIds.stream().map(id -> begin(id, program)).toList();
        nodes.forEach(LocalHost::awaitReady);
    }

    private static <M, S> NodeLaunchSpec<M, S> program(
            Class<M> payloads, ServiceFactory<M, S> factory, List<String> arguments) {
        return new NodeLaunchSpec<>(
                PayloadTypes.of(payloads), Configuration.withFlags(arguments, factory, Configuration::warn), arguments);
    }

    /**
     * Starts all nodes with a service that does not need its context, as {@link #startAll(Class, ServiceFactory,
     * String...)} does.
     */
    public <M, S> void startAll(Class<M> payloads, Supplier<? extends Service<M, S>> factory, String... arguments) {
        startAll(payloads, (ServiceFactory<M, S>) node -> factory.get(), arguments);
    }

    private <M, S> LocalNode<M, S> begin(String id, NodeLaunchSpec<M, S> program) {
        if (!nodeIds.contains(id) && !id.startsWith("c")) {
            throw new IllegalArgumentException(
                    "cannot start " + id + ": the id must be one of " + nodeIds + " or a client id such as c1");
        }
        return begin(id, false, program, settings);
    }

    private <M, S> LocalNode<M, S> begin(String id, boolean isClient, NodeLaunchSpec<M, S> program, LocalSettings own) {
        synchronized (lifecycle) {
            if (isClosed) {
                throw new IllegalStateException("cannot start " + id + ": the host is closed");
            }
            if (running.containsKey(id)) {
                throw new IllegalStateException(id + " is already running: stop or kill it first");
            }
            var node = new LocalNode<>(id, isClient, program, own, this);
            if (!isClient) {
                ends.put(id, node.ended());
            }
            running.put(id, node);
            threads.removeIf(LocalNode::hasEnded);
            threads.add(node);
            node.begin();
            return node;
        }
    }

    private static void awaitReady(LocalNode<?, ?> node) {
        try {
            node.awaitReady();
        } catch (CompletionException e) {
            throw new IllegalStateException(node.id() + " could not start: " + e.getCause(), e.getCause());
        }
    }

    /**
     * Creates a client for calling the nodes from other threads. It is closed when the host is closed.
     *
     * @param payloads the sealed interface of the requests and replies
     * @throws IllegalStateException if the host is closed
     */
    public <M> LocalClient<M> client(Class<M> payloads) {
        var types = PayloadTypes.of(payloads);
        var network = new CompletableFuture<Network<M>>();
        ServiceFactory<M, Void> receiver = context -> {
            network.complete(context.network());
            return (event, out) -> {}; // a client receives only replies, which complete its calls
        };
        var id = "client-" + lastClient.incrementAndGet();
        var program = new NodeLaunchSpec<>(types, receiver, List.of());
        var node = begin(id, true, program, settings.inboxOf(LocalClient.INBOX_MESSAGES));
        awaitReady(node);
        var client = new LocalClient<>(types, node, network.join(), () -> end(node, LocalNode::stop));
        clients.add(client);
        return client;
    }

    /**
     * Creates a sender that puts one-way messages directly into the inboxes of nodes. Unlike a {@linkplain #client
     * client}, it has no thread and cannot receive replies.
     *
     * @param id the id that nodes see as the sender
     * @param payloads the sealed interface of the payloads
     */
    public <M> LocalSender<M> sender(String id, Class<M> payloads) {
        return new LocalSender<>(id, PayloadTypes.of(payloads), router);
    }

    /**
     * Delivers a value to a node's main service as an {@link dev.gyre.core.Event.Signal Event.Signal}. This is the way
     * for another thread to pass a result or a notification to the service.
     *
     * <p>The method queues the signal by reference and returns without waiting for it to be handled. The signals of one
     * thread are delivered in order, but in no particular order relative to messages. While 65,536 signals are queued,
     * the method blocks, and cannot be interrupted, until there is room or the node stops; the node's own thread is
     * exempt from this limit. Signals that the node has not handled when it stops are discarded, as are those that are
     * sent while it is stopped.
     *
     * @param signal a value of the service's signal type. Any other value makes its step throw, which is counted in
     *     {@link #defects}
     * @throws IllegalArgumentException if no node with this id has been started
     */
    public void signal(String id, Object signal) {
        requireStarted(id);
        var node = running.get(id);
        if (node != null) {
            node.signal(signal);
        }
    }

    /**
     * Returns a future that completes when the node that was last started with this id has stopped and closed its files.
     * It completes normally if the node was stopped or killed, and exceptionally, with the cause, if the node failed.
     * Completing or cancelling the future does not affect the node.
     *
     * @throws IllegalArgumentException if no node with this id has been started
     */
    public CompletableFuture<Void> ended(String id) {
        requireStarted(id);
        return Objects.requireNonNull(ends.get(id)).copy();
    }

    private void requireStarted(String id) {
        if (!ends.containsKey(id)) {
            throw new IllegalArgumentException("no node " + id + " has been started on this host");
        }
    }

    /** Returns whether the node with this id is running. */
    public boolean isRunning(String id) {
        return running.containsKey(id);
    }

    /**
     * Shuts a node down gracefully and waits until it has stopped. The node runs its
     * {@linkplain dev.gyre.core.NodeContext#beforeEnd shutdown tasks}, handles the messages in its inbox, and receives
     * {@link dev.gyre.core.Event.EndOfInput}. This method has no effect if the node is not running.
     *
     * @throws IllegalStateException if the node does not stop within 30 seconds; the exception has the node's stack
     *     trace
     */
    public void stop(String id) {
        Optional.ofNullable(running.get(id)).ifPresent(node -> end(node, LocalNode::stop));
    }

    /**
     * Stops a node abruptly, as if its process had been killed, and waits until its data folder is unlocked. The
     * current step runs to completion, but its further messages are dropped, as are the messages in the node's inbox.
     * Unsynced writes to real files are not lost. This method has no effect if the node is not running.
     *
     * @throws IllegalStateException if the current step does not finish within 30 seconds; the exception has the node's
     *     stack trace
     */
    public void kill(String id) {
        Optional.ofNullable(running.get(id)).ifPresent(node -> end(node, LocalNode::kill));
    }

    private void end(LocalNode<?, ?> node, Consumer<LocalNode<?, ?>> how) {
        how.accept(node);
        if (!node.isOwnThread() && !hasEnded(node, System.nanoTime() + STOP_TIMEOUT.toNanos())) {
            var hanging = new IllegalStateException(
                    node.id() + " did not stop in time; the stack trace shows where its thread is stuck");
            hanging.setStackTrace(node.stack());
            throw hanging;
        }
    }

    private static boolean hasEnded(LocalNode<?, ?> node, long deadlineNanos) {
        try {
            return node.awaitEnd(Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime())));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for " + node.id() + " to stop", e);
        }
    }

    /** Returns the current state of a node's inbox. */
    public NodeStatus status(String id) {
        return router.status(id);
    }

    /**
     * Returns the number of messages that were dropped because a node's inbox was full, summed over all its restarts.
     */
    public long dropped(String id) {
        return router.droppedBy(id);
    }

    /**
     * Returns the number of unexpected exceptions that the services of all nodes have thrown. Such an exception is
     * logged and answered with {@link dev.gyre.core.ErrorCode#CRASH}, and does not stop its node. An
     * {@link dev.gyre.core.RpcError} is not counted.
     */
    public long defects() {
        return defects.get();
    }

    /** Returns the failures that have stopped nodes, oldest first. Only the first 1,000 are retained. */
    public List<NodeFailure> failures() {
        return List.copyOf(failures);
    }

    /**
     * Waits for a failure that this method has not returned before, and returns the oldest one.
     *
     * @return the failure, or an empty result if none occurs within {@code timeout}
     * @throws InterruptedException if the calling thread is interrupted while waiting
     */
    public Optional<NodeFailure> awaitFailure(Duration timeout) throws InterruptedException {
        return Optional.ofNullable(unseen.poll(timeout.toNanos(), TimeUnit.NANOSECONDS));
    }

    /**
     * Sets the listener for future failures, replacing any earlier one. It is called on the thread of the failed node
     * after that node has stopped, and may start the node again.
     */
    public void onFailure(Consumer<NodeFailure> action) {
        onFailure = action;
    }

    /**
     * Closes all clients, shuts all nodes down gracefully, and waits until they have stopped. A node that has not
     * stopped after 30 seconds is logged and abandoned.
     */
    @Override
    public void close() {
        List<LocalNode<?, ?>> nodes;
        synchronized (lifecycle) {
            isClosed = true;
            nodes = List.copyOf(threads);
        }
        clients.forEach(LocalClient::close);
        nodes.forEach(LocalNode::stopWithAll);
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        for (var node : nodes) {
            if (!node.isOwnThread() && !hasEnded(node, deadline)) {
                node.kill();
                log.error(
                        "{} did not stop in time and is abandoned; its thread is at {}",
                        node.id(),
                        List.of(node.stack()));
            }
        }
    }

    // The following methods are called on the nodes' threads.

    /** Counts an unexpected exception from a service. */
    void defect() {
        defects.incrementAndGet();
    }

    /** Records that a node has stopped, for any reason, and has closed its files. */
    void stopped(LocalNode<?, ?> node) {
        running.remove(node.id(), node);
    }

    /** Logs and keeps the failure that stopped a node. Called after {@link #stopped}. */
    void record(LocalNode<?, ?> node, Throwable cause) {
        switch (cause) {
            case InvariantViolation broken ->
                log.error("{} stopped because an invariant was violated", node.id(), broken);
            case StorageException disk ->
                log.error("{} stopped because it cannot use its disk: {}", node.id(), disk.getMessage());
            default -> log.error("{} stopped because of an unexpected error", node.id(), cause);
        }
        var failure = new NodeFailure(node.id(), cause);
        boolean isKept = failures.offer(failure) && unseen.offer(failure);
        if (!isKept) {
            log.error("this failure is not recorded, because there are already {}", MAX_FAILURES);
        }
    }

    /** Notifies the application of a failure that has been recorded. */
    void announce(LocalNode<?, ?> node, Throwable cause) {
        onFailure.accept(new NodeFailure(node.id(), cause));
    }
}
