package dev.gyre.core.host.realtime;

import dev.gyre.core.Storage;
import java.util.function.Consumer;

/** Opens the files of a node when they are first asked for. */
@FunctionalInterface
public interface StorageOpener {
    /**
     * Opens them, on the node's thread. What is {@link AutoCloseable} is closed when the node has ended.
     *
     * @param syncs runs a sync on a thread that may wait for the disk
     * @param loop runs what a sync that is done sets off: on the node's thread
     * @throws dev.gyre.core.StorageException when they cannot be used
     */
    Storage open(Consumer<Runnable> syncs, Consumer<Runnable> loop);
}
