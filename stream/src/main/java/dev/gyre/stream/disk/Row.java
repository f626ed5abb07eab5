package dev.gyre.stream.disk;

import org.jspecify.annotations.Nullable;

/** A row of the database, decoded, while it is in a {@link RowCache}. Its fields belong to the cache. */
public abstract class Row {
    /** The heap that a row takes apart from its data: itself, its entry in a map, and the headers of a few objects. */
    static final int OVERHEAD_BYTES = 150;

    /** The heap that a serialized byte takes, as part of an object and as itself. */
    static final int HEAP_PER_BYTE = 3;

    @Nullable Row older;

    @Nullable Row newer;

    /** The estimated heap that the cache has counted for this row. */
    long chargedBytes;

    /** The number of changes since the row was read or written, saturated. It is dirty unless this is 0. */
    int changes;

    boolean wasUsed;

    /** Returns whether the row is in use, and must stay in the cache. */
    abstract boolean isPinned();

    /** Returns an estimate of the heap that the row takes. This may serialize what has changed. */
    abstract long measure();

    /** Adds the row's contents, or its deletion, to a batch. */
    abstract void writeTo(RowStore.Batch batch);

    /** Makes the row's owner forget it. The row is not dirty. */
    abstract void evicted();
}
