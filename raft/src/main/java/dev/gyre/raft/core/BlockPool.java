package dev.gyre.raft.core;

import dev.gyre.core.Internal;
import java.util.ArrayDeque;

/**
 * Internal: the unused arrays for the packed entries of all logs of a node. An array that a snapshot frees in one log is
 * reused by the next log that needs one, so the pool never has more than the logs once had in use. Not thread-safe.
 *
 * @hidden
 */
@Internal
public final class BlockPool {
    /** The size of each array, which is small enough to fill the regions of a collector well. */
    static final int BLOCK_BYTES = 64 << 10;

    private final ArrayDeque<byte[]> spares = new ArrayDeque<>();
    private final long sparesMax;

    /** Creates an empty pool that keeps at most {@code maxBytes} of unused arrays. */
    public BlockPool(long maxBytes) {
        this.sparesMax = maxBytes / BLOCK_BYTES;
    }

    /** Returns an array with arbitrary content. */
    byte[] take() {
        return spares.isEmpty() ? new byte[BLOCK_BYTES] : spares.removeLast();
    }

    /** Takes back an array that came from {@link #take}. */
    void release(byte[] array) {
        if (spares.size() < sparesMax) {
            spares.add(array);
        }
    }

    /** Leaves the unused arrays to the collector. */
    public void clear() {
        spares.clear();
    }
}
