package dev.gyre.stream.disk;

import dev.gyre.stream.codec.ValueWriter;

/**
 * A snapshot that includes the rows of a {@link RowStore}. A table that is written with it as the {@linkplain ValueWriter#context
 * context} writes back its changes, and leaves only a reference in the section.
 */
public interface RowsSnapshot {
    /** Ensures that the rows of a key group are in the store of this snapshot. */
    void include(RowCache group);

    /**
     * Writes a reference to a table of an {@linkplain #include included} group.
     *
     * @param writtenBack the size of the changes that the table has just written back
     */
    void refer(DiskRows<?> rows, long writtenBack, ValueWriter out);
}
