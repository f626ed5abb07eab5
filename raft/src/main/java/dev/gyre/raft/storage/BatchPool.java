package dev.gyre.raft.storage;

import dev.gyre.core.Storage;
import java.util.ArrayDeque;

/**
 * Memory for batches that are being put together. Logs behind one journal share it: few of them have a batch at any moment, and what was used last is still in the processor's cache.
 */
final class BatchPool {
    /** Two large batches, or a hundred small ones. */
    private static final int BYTES_MAX = 8 << 20;

    private final ArrayDeque<BatchBytes> free = new ArrayDeque<>();
    private long freeBytes;

    /** The pool for a log with these files. */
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

    /** Takes back a batch that was written. */
    void release(BatchBytes used) {
        if (freeBytes + used.sink().capacity() <= BYTES_MAX) {
            freeBytes += used.sink().capacity();
            free.add(used);
        }
    }
}
