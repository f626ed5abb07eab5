package dev.gyre.core.host;

import dev.gyre.core.EventSender;
import dev.gyre.core.MemoryStorage;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Storage;
import dev.gyre.core.codec.LocalMessage;
import dev.gyre.core.host.realtime.ExternalSignals;
import dev.gyre.core.host.realtime.Inbox;
import dev.gyre.core.host.realtime.RealTimeNode;
import dev.gyre.core.thread.LastSteps;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One incarnation of a node on a {@link LocalHost}. It owns the node's thread, and other threads use it to control the
 * node.
 */
final class LocalNode<M, S> {
    /** The prefix of the names of all threads of a host. */
    static final String THREAD_PREFIX = "gyre-local-";

    private final String id;
    private final NodeLaunchSpec<M, S> program;
    private final LocalSettings settings;
    private final LocalHost host;
    private final Inbox<LocalMessage> inbox;
    private final LocalTransport transport;
    private final Thread thread;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final ExternalSignals externalSignals;

    /** The signals of the main service, once its factory has been called. Only the node's thread uses this field. */
    private @Nullable EventSender<S> signals;

    /** The exception that ended the node's thread. Only that thread uses this field. */
    private @Nullable Throwable failure;

    /**
     * Creates a node that has not been started.
     *
     * @param isClient whether requests that cannot be delivered are answered with an error instead of timing out
     */
    LocalNode(String id, boolean isClient, NodeLaunchSpec<M, S> program, LocalSettings settings, LocalHost host) {
        this.id = id;
        this.program = program;
        this.settings = settings;
        this.host = host;
        this.inbox = new Inbox<>(settings.inboxMessages(), LocalMessage::weight);
        this.transport = new LocalTransport(id, isClient, settings, host, inbox);
        this.thread = new Thread(this::run, THREAD_PREFIX + id);
        this.externalSignals = new ExternalSignals(inbox, thread);
        thread.setDaemon(true);
        var report = new LastSteps(
                () -> host.stopped(this),
                () -> host.record(this, cause()),
                () -> ended.completeExceptionally(cause()),
                () -> host.announce(this, cause()),
                () -> ready.completeExceptionally(cause()));
        thread.setUncaughtExceptionHandler((dying, cause) -> {
            failure = cause;
            report.take();
        });
    }

    String id() {
        return id;
    }

    /** Connects the inbox and starts the thread. */
    void begin() {
        host.router.connect(id, inbox);
        thread.start();
    }

    /**
     * Waits until the service has been created.
     *
     * @throws CompletionException if the factory threw an exception
     */
    void awaitReady() {
        ready.join();
    }

    /** Runs {@code action} on the node's thread as a separate event, unless the node has stopped. */
    void perform(Runnable action) {
        inbox.perform(action);
    }

    /** Delivers a signal to the main service, unless the node stops first. */
    @SuppressWarnings("unchecked") // A signal of another type fails in the service's step, which reports it.
    void signal(Object signal) {
        externalSignals.send(() -> Objects.requireNonNull(signals).send((S) signal));
    }

    /** Returns the future that completes when the node has stopped and closed its files. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    /** Requests a graceful shutdown, during which the node still exchanges messages. */
    void stop() {
        inbox.stop();
    }

    /** Requests a graceful shutdown without further input, for when all other nodes are stopping too. */
    void stopWithAll() {
        transport.disconnect();
        inbox.complete();
    }

    /** Requests that the node stop after the current step, without sending anything more. */
    void kill() {
        transport.disconnect();
        inbox.kill();
    }

    boolean isOwnThread() {
        return Thread.currentThread().equals(thread);
    }

    /** Waits up to {@code millis} for the node's thread to terminate, and returns whether it has. */
    boolean awaitEnd(long millis) throws InterruptedException {
        thread.join(millis);
        return !thread.isAlive();
    }

    /** Returns whether the node's thread has terminated. */
    boolean hasEnded() {
        return thread.getState() == Thread.State.TERMINATED;
    }

    /** Returns the current stack trace of the node's thread. */
    StackTraceElement[] stack() {
        return thread.getStackTrace();
    }

    private void run() {
        var peers = host.roleOf(id).map(ServiceRole::nodeIds).orElse(host.nodeIds());
        var setup = new RealTimeNode.Setup(id, peers, program.arguments(), THREAD_PREFIX + id + "-", settings.spin());
        try (var node = new RealTimeNode(setup, inbox, transport, this::openFiles)) {
            try {
                node.start(program.types(), (NodeContext<M, S> context) -> {
                    signals = context.signals();
                    return program.factory().create(context);
                });
                ready.complete(null);
                transport.flush();
                live(node);
            } finally {
                transport.flush(); // wake the receivers even if the node failed
            }
        } finally {
            transport.disconnect();
            externalSignals.close();
            host.stopped(this);
        }
        ended.complete(null);
    }

    private static void live(RealTimeNode node) {
        boolean hasEnded = false;
        while (!hasEnded) {
            try {
                node.run();
                hasEnded = true;
            } catch (InterruptedException e) {
                // This host never stops a node by interrupting it, so the interrupt was meant for code in a step.
            }
        }
    }

    private Storage openFiles(Consumer<Runnable> syncs, Consumer<Runnable> loop) {
        if (settings.folder().isEmpty()) {
            return settings.keepsMemory() ? host.router.slot(id).memory : new MemoryStorage();
        }
        var folder = settings.folder().get().resolve(Storage.checkName(id));
        return switch (settings.syncs()) {
            case INLINE -> new DirectoryStorage(folder, this::syncInline, Runnable::run);
            case THREAD -> new DirectoryStorage(folder, syncs, loop);
        };
    }

    private void syncInline(Runnable sync) {
        transport.flush(); // wake the receivers before this thread blocks
        sync.run();
    }

    private Throwable cause() {
        return Objects.requireNonNull(failure);
    }
}
