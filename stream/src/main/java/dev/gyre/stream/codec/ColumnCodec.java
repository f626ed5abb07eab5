package dev.gyre.stream.codec;

/** Writes and reads batches of rows as columns, one batch at a time. It keeps the memory that this takes. For one thread. */
public final class ColumnCodec {
    private final Types types;
    private final ScratchColumns scratch = new ScratchColumns();

    /** A codec for values of these types. */
    public ColumnCodec(Types types) {
        this.types = types;
    }

    /**
     * Begins to write a batch, and ends the use of all earlier writers and readers.
     *
     * @param rows so many elements of each column are written; the number itself is not
     * @param where names the place in messages
     */
    public ColumnWriter writer(BytesOut out, int rows, String where) {
        scratch.reset();
        return new ColumnWriter(types, out, where, rows, scratch);
    }

    /** Begins to read a batch of so many rows, and ends the use of all earlier writers and readers. */
    public ColumnReader reader(BytesIn in, int rows) {
        scratch.reset();
        return new ColumnReader(types, in, rows, scratch);
    }
}
