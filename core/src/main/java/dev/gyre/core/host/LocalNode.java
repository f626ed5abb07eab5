package dev.gyre.core.host;

import dev.gyre.core.MemoryStorage;
import dev.gyre.core.Storage;
import dev.gyre.core.codec.LocalMessage;
import dev.gyre.core.host.realtime.Inbox;
import dev.gyre.core.host.realtime.RealTimeNode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** One life of a node on a {@link LocalHost}, on a thread of its own. For other threads. */
final class LocalNode<M, S> {
    /** What the names of all threads of a host begin with. */
    static final String THREAD_PREFIX = "gyre-local-";

    private final String id;
    private final NodeLaunchSpec<M, S> program;
    private final LocalSettings settings;
    private final LocalHost host;
    private final Inbox<LocalMessage> inbox;
    private final LocalTransport port;
    private final Thread thread;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();

    /** @param isClient whether what cannot be delivered comes back to it as an error */
    LocalNode(String id, boolean isClient, NodeLaunchSpec<M, S> program, LocalSettings settings, LocalHost host) {
        this.id = id;
        this.program = program;
        this.settings = settings;
        this.host = host;
        this.inbox = new Inbox<>(settings.inboxMessages(), LocalMessage::weight);
        this.port = new LocalTransport(id, isClient, settings, host, inbox);
        this.thread = new Thread(this::run, THREAD_PREFIX + id);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((dying, cause) -> fail(cause));
    }

    String id() {
        return id;
    }

    /** Begins the node's life. */
    void begin() {
        host.network.connect(id, inbox);
        thread.start();
    }

    /**
     * Waits until the service has been made.
     *
     * @throws CompletionException with what the factory has thrown
     */
    void awaitReady() {
        ready.join();
    }

    /** Runs something on the node's thread, as an event of its own; not when the node has ended. */
    void perform(Runnable action) {
        inbox.perform(action);
    }

    /** Lets the node see to what it must, with the others, and end. */
    void stop() {
        inbox.stop();
    }

    /** Lets the node take what it has got, and end: the others do the same, so there is nobody to hand anything to. */
    void stopWithAll() {
        port.disconnect();
        inbox.complete();
    }

    /** Lets the node end after the step at hand, without a word. */
    void kill() {
        port.disconnect();
        inbox.kill();
    }

    boolean isOwnThread() {
        return Thread.currentThread().equals(thread);
    }

    /** Waits until the node's thread has ended; says whether it has in this time. */
    boolean awaitEnd(long millis) throws InterruptedException {
        thread.join(millis);
        return !thread.isAlive();
    }

    /** Whether the node was begun and its thread is no more. */
    boolean hasEnded() {
        return thread.getState() == Thread.State.TERMINATED;
    }

    /** What the node's thread does at the moment. */
    StackTraceElement[] stack() {
        return thread.getStackTrace();
    }

    private void run() {
        var setup = new RealTimeNode.Setup(
                id, host.nodeIds(), program.arguments(), THREAD_PREFIX + id + "-", settings.spin());
        try (var node = new RealTimeNode(setup, inbox, port, this::openFiles)) {
            try {
                node.start(program.types(), program.factory());
                ready.complete(null);
                port.flush();
                live(node);
            } finally {
                port.flush(); // what was sent is there, whatever ends the sender
            }
        } finally {
            port.disconnect();
            host.ended(this);
        }
    }

    private static void live(RealTimeNode node) {
        boolean hasEnded = false;
        while (!hasEnded) {
            try {
                node.live();
                hasEnded = true;
            } catch (InterruptedException e) {
                // Was meant for something that a step waited for: nobody ends a node of this host so.
            }
        }
    }

    private Storage openFiles(Consumer<Runnable> syncs, Consumer<Runnable> loop) {
        if (settings.folder().isEmpty()) {
            return settings.keepsMemory() ? host.network.place(id).memory : new MemoryStorage();
        }
        var folder = settings.folder().get().resolve(Storage.checkName(id));
        return switch (settings.syncs()) {
            case INLINE -> new DirectoryStorage(folder, this::syncInline, Runnable::run);
            case THREAD -> new DirectoryStorage(folder, syncs, loop);
        };
    }

    private void syncInline(Runnable sync) {
        port.flush(); // before the node's thread stands still
        sync.run();
    }

    private void fail(Throwable cause) {
        host.failed(this, cause);
        ready.completeExceptionally(cause);
    }
}
