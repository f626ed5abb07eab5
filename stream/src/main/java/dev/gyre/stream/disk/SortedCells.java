package dev.gyre.stream.disk;

import org.jspecify.annotations.Nullable;

/** Cells in the order of their keys. */
sealed interface SortedCells permits Cells, PagedMap {
    /** Returns the cell with this key, or null if there is none. */
    @Nullable Cell get(Object sortKey);

    /** Returns the nearest cell in one direction, or the first in that direction if {@code from} is null. */
    @Nullable Cell seek(@Nullable Object from, boolean isAscending, boolean isInclusive);

    /** Adds or replaces a cell, and returns whether its key is new. */
    boolean put(Cell cell);

    /** Removes a cell, and returns whether there was one. */
    boolean remove(Object sortKey);

    /** Returns the estimated heap, apart from that of pages. */
    long heapBytes();
}
