package dev.gyre.raft.storage;

import dev.gyre.core.Storage;
import java.util.ArrayDeque;

/**
 * A pool of buffers for batches. All logs that share a journal share one pool, because few of them have an open batch
 * at any moment, and the most recently used buffer is still in the CPU cache.
 */
final class BatchPool {
    /** Enough for two large batches, or a hundred small ones. */
    private static final int BYTES_MAX = 8 << 20;

    private final ArrayDeque<BatchBytes> free = new ArrayDeque<>();
    private final ByteSink scratch = new ByteSink();
    private long freeBytes;

    /** Returns the journal's pool if the files belong to a journal, and otherwise a new one. */
    static BatchPool of(Storage files) {
        return files instanceof JournaledStorage journaled ? journaled.journal().batches() : new BatchPool();
    }

    /** Returns an empty batch. */
    BatchBytes take() {
        var used = free.pollLast();
        if (used == null) {
            return new BatchBytes();
        }
        freeBytes -= used.sink().capacity();
        used.clear();
        return used;
    }

    /** Returns a buffer for bytes that are written immediately. Its next user overwrites them. */
    ByteSink scratch() {
        return scratch;
    }

    /** Takes back a batch that was written. */
    void release(BatchBytes used) {
        if (freeBytes + used.sink().capacity() <= BYTES_MAX) {
            freeBytes += used.sink().capacity();
            free.add(used);
        }
    }
}
