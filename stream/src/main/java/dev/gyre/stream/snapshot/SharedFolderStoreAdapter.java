package dev.gyre.stream.snapshot;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Promise;
import dev.gyre.core.Service;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntSupplier;

/**
 * The embedded service that connects a node to snapshot storage in a shared folder. Hosts do not let the I/O thread
 * complete promises or wake the node, so that thread queues its results, and a timer polls the queue while requests are
 * pending. Apart from {@link #execute}, all methods run on the node's thread.
 */
final class SharedFolderStoreAdapter
        implements Service<SharedFolderStoreAdapter.NoFolderMessage, Runnable>, DirectorySnapshots.Loop {
    /** The polling interval: short compared with writing a snapshot part, and negligible as load. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    private final NodeContext<NoFolderMessage, Runnable> node;
    private final DirectorySnapshots directory;
    private final ConcurrentLinkedQueue<Runnable> results = new ConcurrentLinkedQueue<>();
    private int pending;
    private boolean isPollScheduled;

    /** A placeholder message type. This service exchanges no messages. */
    record NoFolderMessage() {}

    SharedFolderStoreAdapter(NodeContext<NoFolderMessage, Runnable> node, Path shared, String job, IntSupplier worker) {
        this.node = node;
        this.directory = DirectorySnapshots.below(shared, job, worker);
    }

    SnapshotStore store() {
        return directory.storeOn(this);
    }

    @Override
    public void step(Event<NoFolderMessage, Runnable> event, Network<NoFolderMessage> network) {
        switch (event) {
            case Event.Signal<NoFolderMessage, Runnable>(var action) -> action.run();
            case Event.EndOfInput<NoFolderMessage, Runnable> end -> directory.end();
            case Event.Received<NoFolderMessage, Runnable> message -> {}
        }
    }

    @Override
    public void execute(Runnable action) {
        results.add(action);
    }

    @Override
    public <T> Promise<T> awaited(Promise<T> promise) {
        pending++;
        promise.whenDone(outcome -> pending--);
        schedulePoll();
        return node.guarded(promise);
    }

    private void schedulePoll() {
        if (!isPollScheduled) {
            isPollScheduled = true;
            node.timers().after(POLL_INTERVAL, this::pollResults);
        }
    }

    private void pollResults() {
        isPollScheduled = false;
        for (var action = results.poll(); action != null; action = results.poll()) {
            action.run();
        }
        if (pending > 0) {
            schedulePoll();
        }
    }
}
