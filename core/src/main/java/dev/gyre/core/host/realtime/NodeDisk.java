package dev.gyre.core.host.realtime;

import dev.gyre.core.FileWork;
import dev.gyre.core.MemoryStorage;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import dev.gyre.core.StorageFile;
import dev.gyre.core.health.Watch;
import dev.gyre.core.log.SafeLogger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The storage of one incarnation of a node, and the threads that perform its syncs and long file operations. Used on
 * the node's thread only.
 */
final class NodeDisk implements AutoCloseable {
    /**
     * Several threads, so that a short operation, such as reading a small snapshot, does not wait for one that takes
     * minutes.
     */
    private static final int WORK_THREADS = 4;

    private static final Logger log = SafeLogger.of(NodeDisk.class);

    private final String nodeId;
    private final StorageOpener opener;
    private final Watch watch;
    private final BackgroundExecutor syncer;
    private final SyncScheduler syncs;
    private final BackgroundExecutor worker;
    private @Nullable Storage files;

    /**
     * Creates the threads' executors. The storage is opened on first use.
     *
     * @param threads the prefix of the thread names
     * @param loop runs a completion on the node's thread; it may be called from any thread
     * @param watch records the start and the end of each sync
     */
    NodeDisk(String nodeId, String threads, StorageOpener opener, Consumer<Runnable> loop, Watch watch) {
        this.nodeId = nodeId;
        this.opener = opener;
        this.watch = watch;
        this.syncer = new BackgroundExecutor(threads + "disk", 1, loop);
        this.syncs = new SyncScheduler(syncer, System::nanoTime);
        this.worker = new BackgroundExecutor(threads + "files", WORK_THREADS, loop);
    }

    Storage storage() {
        if (files == null) {
            files = opener.open(sync -> syncs.submit(() -> runWatched(sync)), syncer::finished);
        }
        return files;
    }

    private void runWatched(Runnable sync) {
        watch.begin();
        sync.run();
        watch.end();
    }

    /**
     * Starts the sync that the turn has requested, if it has not started yet.
     *
     * @param isIdle whether the node has nothing else to do, and so may wait for a fast disk itself
     */
    void endTurn(boolean isIdle) {
        syncs.endTurn(isIdle && !worker.isBusy());
    }

    /** See {@link StorageFile#background}. */
    <T> Promise<T> background(StorageFile file, FileWork<T> work) {
        var throttled = new ThrottledBackgroundFile(file, worker);
        return worker.call(() -> throttled.work(work), throttled::completed);
    }

    /** Returns whether the node uses files, and they are not just in memory. */
    boolean isOnDisk() {
        return files != null && !(files instanceof MemoryStorage);
    }

    /** Returns whether there is a sync or a file operation that a graceful shutdown has to wait for. */
    boolean isBusy() {
        return syncs.isBusy() || worker.isBusy();
    }

    @Override
    public void close() {
        syncs.endTurn(false);
        boolean hasWorked = worker.closeAndWait();
        boolean hasSynced = syncer.closeAndWait();
        if (!hasWorked || !hasSynced) {
            log.error("the disk of {} is not responding; abandoning a thread that is waiting for it", nodeId);
        }
        if (files instanceof AutoCloseable open) {
            try {
                open.close();
            } catch (StorageException e) {
                log.warn("{}", e.getMessage());
            } catch (Exception e) {
                log.warn("the files of {} cannot be closed", nodeId, e);
            }
        }
    }
}
