package dev.gyre.postgres;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Sends an event that may emit every kept row to all buckets of a table, in portions with a snapshot of the job between them.
 *
 * <p>The events are tiny, so backpressure would not slow the source before it has sent all of them, and a barrier cannot overtake
 * them. A sink that holds its output until a snapshot would then hold the whole table.
 */
final class BucketPasses {
    /** The least number of portions if a table's {@link Volume} is not known. Its rows may be compressed, or gone from the server. */
    private static final int PORTIONS_OF_UNKNOWN = 8;

    private static final String STORED_BYTES =
            CapturedTable.TREE + "SELECT coalesce(sum(pg_table_size(member)), 0) FROM tree";

    private final Catalog catalog;
    private final Connection control;
    private final Feed feed;
    private final Feed.Waiter waiter;

    /** The estimated output of the portions since the last snapshot. */
    private long unsavedBytes;

    BucketPasses(Catalog catalog, Connection control, Feed feed, Feed.Waiter waiter) {
        this.catalog = catalog;
        this.control = control;
        this.feed = feed;
        this.waiter = waiter;
    }

    /**
     * Completes a pass. The position records each portion.
     *
     * @param needed the position in the log on which the output depends
     * @param atEnd gives the table's progress after the last portion
     * @return false if the waiter has given up
     */
    boolean run(int index, Progress.Pass start, long needed, UnaryOperator<Progress> atEnd)
            throws SQLException, InterruptedException {
        var sender = catalog.sender(index).orElseThrow();
        int copies = start.kind() == RowEvent.Kind.REPLAY ? 2 : 1; // an update has the old row and the new one
        long bucketBytes = Math.max(1, Math.ceilDiv(copies * bytesOf(index), RowEvent.BUCKETS));
        int width = Math.clamp(feed.portionBytes / bucketBytes, 1, RowEvent.BUCKETS);
        for (int next = start.nextBucket(); next < RowEvent.BUCKETS; next += width) {
            int from = next;
            int to = Math.min(from + width, RowEvent.BUCKETS);
            long bytes = bucketBytes * (to - from);
            if (unsavedBytes > 0 && unsavedBytes + bytes > feed.portionBytes) {
                if (!feed.awaitSnapshot(waiter)) {
                    return false;
                }
                unsavedBytes = 0;
            }
            unsavedBytes += bytes;
            var progress = feed.position().tables().get(index);
            var after = to == RowEvent.BUCKETS
                    ? atEnd.apply(progress.with(Optional.empty()))
                    : progress.with(Optional.of(new Progress.Pass(start.kind(), start.version(), to)));
            feed.add(
                    feed.position().with(index, after, needed),
                    0,
                    step -> sender.toBuckets(start.kind(), from, to, step));
        }
        return true;
    }

    private long bytesOf(int index) throws SQLException {
        var volume = feed.position().tables().get(index).kept().flatMap(Progress.Kept::volume);
        if (volume.isPresent()) {
            return volume.get().bytes();
        }
        long stored = Sql.number(
                control, STORED_BYTES, Sql.array(List.of(catalog.table(index).name())));
        return Math.max(stored, PORTIONS_OF_UNKNOWN * feed.portionBytes);
    }
}
