package dev.gyre.stream.codec;

import dev.gyre.core.Internal;

/**
 * Internal. A factory of writers and readers for batches in columnar form, which reuses scratch memory from one batch
 * to the next. Only one batch can be in progress at a time. This class is not thread-safe.
 *
 * @hidden
 */
@Internal
public final class ColumnCodec {
    private final Types types;
    private final ScratchColumns scratch = new ScratchColumns();

    /** Creates a codec for batches whose values have the given types. */
    public ColumnCodec(Types types) {
        this.types = types;
    }

    /**
     * Returns a writer for one batch. All earlier writers and readers of this codec become invalid.
     *
     * @param rows the number of elements to write from each column; this number itself is not written
     * @param where describes the origin of the values in error messages
     */
    public ColumnWriter writer(BytesOut out, int rows, String where) {
        scratch.reset();
        return new ColumnWriter(types, out, where, rows, scratch);
    }

    /**
     * Returns a reader for one batch of {@code rows} rows. All earlier writers and readers of this codec become
     * invalid.
     */
    public ColumnReader reader(BytesIn in, int rows) {
        scratch.reset();
        return new ColumnReader(types, in, rows, scratch);
    }
}
