package dev.gyre.jdbc;

import dev.gyre.jdbc.JdbcSource.RowReader;
import dev.gyre.stream.api.PermanentFailure;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What a {@link JdbcSource} reads.
 *
 * @param table a table or a view
 * @param column the name of the one that rises
 * @param partitions how many
 * @param lag how late rows are committed
 * @param following how often to look for more; absent: there is an end
 * @param reader makes records of rows
 */
record TableScanSettings<T>(
        TableName table,
        String column,
        int partitions,
        Duration lag,
        Optional<Duration> following,
        RowReader<T> reader) {
    /**
     * How far a partition is read, and of what: with another column or another number of partitions its rows would be others.
     *
     * @param read the value of the rising column up to which all rows have been emitted, or {@link PartitionRowFetcher#NOTHING}
     */
    Object position(long read) {
        return List.of(column, partitions, read);
    }

    /**
     * The value of the rising column in a {@link #position} that was kept.
     *
     * @throws PermanentFailure when that is of another source
     */
    long valueAt(Object kept) {
        if (kept instanceof List<?> parts
                && parts.size() == 3
                && parts.get(0).equals(column)
                && parts.get(1).equals(partitions)
                && parts.get(2) instanceof Long value) {
            return value;
        }
        throw new PermanentFailure(
                table.toString(),
                "is read by column \"" + column + "\" in " + partitions + " partitions, and the job goes on from "
                        + kept + ": go on with the column and the number that there were, or give the source another"
                        + " name to read all rows again");
    }
}
