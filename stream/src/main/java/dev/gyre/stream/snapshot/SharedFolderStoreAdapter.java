package dev.gyre.stream.snapshot;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Promise;
import dev.gyre.core.Service;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The part of a node that keeps its job's snapshots in a folder of all nodes. The disk has a thread of its own, which no host lets complete a promise or wake the node: while something is
 * under way, a timer looks for what is done.
 *
 * <p>For the node's thread.
 */
final class SharedFolderStoreAdapter
        implements Service<SharedFolderStoreAdapter.NoFolderMessage, Runnable>, DirectorySnapshots.Loop {
    /** Between two looks: little beside what a disk takes for a part, and nothing for a node. */
    private static final Duration LOOK_EVERY = Duration.ofMillis(5);

    private final NodeContext<NoFolderMessage, Runnable> node;
    private final DirectorySnapshots directory;
    private final ConcurrentLinkedQueue<Runnable> done = new ConcurrentLinkedQueue<>();
    private int underWay;
    private boolean isLooking;

    /** Nodes say nothing to each other about it. */
    record NoFolderMessage() {}

    SharedFolderStoreAdapter(NodeContext<NoFolderMessage, Runnable> node, Path shared, String job) {
        this.node = node;
        this.directory = DirectorySnapshots.below(shared, job, node.nodeIds().indexOf(node.nodeId()));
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
        done.add(action);
    }

    @Override
    public <T> Promise<T> awaited(Promise<T> promise) {
        underWay++;
        promise.whenDone(outcome -> underWay--);
        lookSoon();
        return node.guarded(promise);
    }

    private void lookSoon() {
        if (!isLooking) {
            isLooking = true;
            node.timers().after(LOOK_EVERY, this::look);
        }
    }

    private void look() {
        isLooking = false;
        for (var action = done.poll(); action != null; action = done.poll()) {
            action.run();
        }
        if (underWay > 0) {
            lookSoon();
        }
    }
}
