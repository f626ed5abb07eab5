package dev.gyre.postgres;

/**
 * An estimate of the rows that a {@link Reconciler} keeps of one table. It errs on the large side, because the log does not have
 * the size of a row that is replaced.
 *
 * @param loadedRows the rows of the load in progress. When it ends, these are all the rows
 */
record Volume(long rows, long bytes, long loadedRows, long loadedBytes) {
    static final Volume EMPTY = new Volume(0, 0, 0, 0);

    /** The estimated overhead of a row in a sink, in bytes. */
    private static final int ROW_BYTES = 100;

    Volume afterLoading(long textBytes) {
        long sum = loadedBytes + ROW_BYTES + textBytes;
        return new Volume(Math.max(rows, loadedRows + 1), Math.max(bytes, sum), loadedRows + 1, sum);
    }

    Volume atStartOfLoad() {
        return new Volume(rows, bytes, 0, 0);
    }

    Volume atEndOfLoad() {
        return new Volume(loadedRows, loadedBytes, 0, 0);
    }

    /** Returns this estimate after an insertion, an update or a deletion. */
    Volume afterChange(boolean removesRow, boolean addsRow, long textBytes) {
        long average = rows == 0 ? 0 : bytes / rows;
        long count = rows + (addsRow ? 1 : 0) - (removesRow ? 1 : 0);
        long sum = bytes + (addsRow ? Math.max(average, ROW_BYTES + textBytes) : 0) - (removesRow ? average : 0);
        return count <= 0 ? EMPTY : new Volume(count, sum, 0, 0);
    }
}
