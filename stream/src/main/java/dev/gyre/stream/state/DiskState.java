package dev.gyre.stream.state;

import dev.gyre.stream.codec.Types;
import java.nio.file.Path;

/**
 * The working storage of one job whose keyed state is on disk. It holds nothing that outlasts a generation, because
 * recovery always starts from a snapshot. Implementations are thread-safe.
 */
public interface DiskState {
    /**
     * Opens the store of a generation for one worker. The workers of a process share it, so that a key group can move
     * between them without being copied. It is deleted when the last of them closes its lease.
     *
     * @throws dev.gyre.core.StorageException if the directory cannot be used
     */
    Lease open(long generation);

    /** One worker's use of a store. */
    interface Lease extends AutoCloseable {
        /** Returns the backend, which must not be used after the lease is closed. */
        StateBackend backend();

        @Override
        void close();
    }

    /**
     * The place and the memory of a job's store in one process.
     *
     * @param directory the directory in which each store creates one of its own
     * @param nativeBytes the memory outside the heap
     * @param cacheBytes the memory on the heap
     */
    record Settings(Path directory, long nativeBytes, long cacheBytes) {}

    /** The service that {@code gyre-rocksdb} provides. */
    interface Provider {
        /**
         * Returns the storage of a job. Nothing is written yet.
         *
         * @throws IllegalStateException if this platform is not supported
         */
        DiskState create(Settings settings, Types types);
    }
}
