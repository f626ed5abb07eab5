package dev.gyre.core.host.realtime;

import dev.gyre.core.FileWork;
import dev.gyre.core.MemoryStorage;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import dev.gyre.core.StorageFile;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files of one life of a node, and the threads that wait for its disk so that the node need not. For the node's thread. */
final class NodeStorageAndIoThreads implements AutoCloseable {
    /** So many works of a node go on at a time: one that is short, as to read a small state, need not wait for one that takes minutes. */
    private static final int WORK_THREADS = 4;

    private static final Logger log = LoggerFactory.getLogger(NodeStorageAndIoThreads.class);

    private final String nodeId;
    private final StorageOpener disk;
    private final BackgroundExecutor syncer;
    private final BackgroundExecutor worker;
    private @Nullable Storage files;

    /**
     * Files that nobody has asked for yet.
     *
     * @param threads what the names of the threads begin with
     * @param loop runs what a sync has set off as an event of the node; for any thread
     */
    NodeStorageAndIoThreads(String nodeId, String threads, StorageOpener disk, Consumer<Runnable> loop) {
        this.nodeId = nodeId;
        this.disk = disk;
        this.syncer = new BackgroundExecutor(threads + "disk", 1, loop);
        this.worker = new BackgroundExecutor(threads + "files", WORK_THREADS, loop);
    }

    Storage storage() {
        if (files == null) {
            files = disk.open(syncer::submit, syncer::finished);
        }
        return files;
    }

    /** See {@link StorageFile#background}. */
    <T> Promise<T> background(StorageFile file, FileWork<T> work) {
        var paced = new ThrottledBackgroundFile(file, worker);
        return worker.call(() -> paced.work(work), paced::taken);
    }

    /** Returns whether the node uses files, and they are not just in memory. */
    boolean isOnDisk() {
        return files != null && !(files instanceof MemoryStorage);
    }

    /** Whether a sync or a long work is under way, or its end has not been taken yet. */
    boolean isBusy() {
        return syncer.isBusy() || worker.isBusy();
    }

    @Override
    public void close() {
        boolean hasWorked = worker.closeAndWait();
        boolean hasSynced = syncer.closeAndWait();
        if (!hasWorked || !hasSynced) {
            log.error("the disk of {} hangs: a thread of it is left behind", nodeId);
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
