package dev.gyre.core.host;

import dev.gyre.core.MemoryStorage;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.Storage;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.host.realtime.Inbox;
import dev.gyre.core.host.realtime.RealTimeNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** One life of a node on a {@link LocalHost}, on a thread of its own. For other threads. */
final class LocalNode<M, S> {
    /** What the names of all threads of a host begin with. */
    static final String THREAD_PREFIX = "gyre-local-";

    /**
     * Who a node is.
     *
     * @param isClient whether what cannot be delivered comes back to it as an error
     */
    record Identity(String id, List<String> nodeIds, List<String> arguments, boolean isClient) {}

    /** What a node is in. */
    record World(LocalSettings settings, LocalRouter network, Watcher watcher) {}

    /** Is told what becomes of nodes, on their threads. */
    interface Watcher {
        /** A step has thrown an exception that is no answer; the node goes on. */
        void defect();

        /** The node has ended, for whatever reason, and its disk is closed. */
        void ended(LocalNode<?, ?> node);

        /** This is why: nobody wanted it to. Told after {@link #ended}. */
        void failed(LocalNode<?, ?> node, Throwable cause);
    }

    private final Identity identity;
    private final World world;
    private final PayloadTypes<M> types;
    private final ServiceFactory<M, S> factory;
    private final Inbox<LocalMessage> inbox;
    private final LocalTransport port;
    private final Thread thread;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();

    LocalNode(Identity identity, World world, PayloadTypes<M> types, ServiceFactory<M, S> factory) {
        this.identity = identity;
        this.world = world;
        this.types = types;
        this.factory = factory;
        this.inbox = new Inbox<>(world.settings.inboxMessages(), LocalMessage::weight);
        this.port = new LocalTransport(identity, world, inbox);
        this.thread = new Thread(this::run, THREAD_PREFIX + identity.id);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((dying, cause) -> fail(cause));
    }

    String id() {
        return identity.id;
    }

    /** Begins the node's life. */
    void begin() {
        world.network.connect(identity.id, inbox);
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
        world.network.disconnect(identity.id, inbox);
        inbox.complete();
    }

    /** Lets the node end after the step at hand, without a word. */
    void kill() {
        world.network.disconnect(identity.id, inbox);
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
                identity.id,
                identity.nodeIds,
                identity.arguments,
                THREAD_PREFIX + identity.id + "-",
                world.settings.spin());
        try (var node = new RealTimeNode(setup, inbox, port, this::openFiles)) {
            try {
                node.start(types, factory);
                ready.complete(null);
                port.flush();
                live(node);
            } finally {
                port.flush(); // what was sent is there, whatever ends the sender
            }
        } finally {
            port.disconnect();
            world.watcher.ended(this);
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
        var settings = world.settings;
        if (settings.folder().isEmpty()) {
            return settings.keepsMemory() ? world.network.place(identity.id).memory : new MemoryStorage();
        }
        var folder = settings.folder().get().resolve(Storage.checkName(identity.id));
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
        world.watcher.failed(this, cause);
        ready.completeExceptionally(cause);
    }
}
