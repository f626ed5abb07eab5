package dev.gyre.jdbc;

import dev.gyre.stream.api.Source;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import javax.sql.DataSource;

/**
 * A source that reads a table or view in the order of an incrementing column, such as a sequence number or a timestamp.
 *
 * <pre>{@code
 * var source = JdbcSource.of(database, "orders", "id", row -> row.getString("customer"))
 *         .following(Duration.ofMillis(500))
 *         .lag(Duration.ofSeconds(2));
 * }</pre>
 *
 * <p><b>Visible changes.</b> The source emits each row once. It does not see deletions, or rows whose column is null.
 * It sees an update only if that gives the row a higher value in the column, and may miss all but the last of several
 * updates.
 *
 * <p><b>Late commits.</b> A row receives its value before its transaction commits, so rows with higher values can
 * become visible first. The source therefore reads only up to the value that was the highest one {@linkplain #lag lag}
 * ago. Rows of a transaction that takes longer than the lag <em>may be missed</em>.
 *
 * <p><b>End of input.</b> By default the source ends with the rows that existed when it was opened. A durable job that
 * is started again continues after them. With {@link #following} the source never ends.
 *
 * <p>The column should have an index. Instances are immutable: each configuration method returns a new source.
 *
 * @param <T> the type of the records
 */
public final class JdbcSource<T> implements Source<T> {
    private static final Duration LAG = Duration.ofSeconds(1);

    private final DataSource database;
    private final ScanSettings<T> scan;

    /**
     * A function that converts a row into a record. It is called concurrently if the source has several partitions.
     *
     * @param <T> the type of the records
     */
    @FunctionalInterface
    public interface RowReader<T> {
        /**
         * Converts the current row. This method is called on a background thread of the source.
         *
         * @param row a result set with all columns of the table, whose cursor must not be moved
         * @throws SQLException if a column cannot be read, which fails the job unless the cause is transient
         */
        T read(ResultSet row) throws SQLException;
    }

    private JdbcSource(DataSource database, ScanSettings<T> scan) {
        this.database = database;
        this.scan = scan;
    }

    /**
     * Returns a source of all rows of a table or view, with one partition.
     *
     * @param database a thread-safe source of connections
     * @param table the name of the table or view, in the case in which the database stores it
     * @param column the name of an integer or timestamp column whose value increases with each new row
     * @param reader converts rows into records
     */
    public static <T> JdbcSource<T> of(DataSource database, String table, String column, RowReader<T> reader) {
        var name = new TableName(Optional.empty(), table);
        return new JdbcSource<>(database, new ScanSettings<>(name, column, 1, LAG, Optional.empty(), reader));
    }

    /** Returns a source that reads the table in the given schema, instead of the connection's default schema. */
    public JdbcSource<T> schema(String name) {
        var table = new TableName(Optional.of(name), scan.table().name());
        return with(new ScanSettings<>(
                table, scan.column(), scan.partitions(), scan.lag(), scan.following(), scan.reader()));
    }

    /**
     * Returns a source with {@code count} partitions, which are read in parallel. Ranges of 10,000 numbers, or of one
     * hour, are assigned to the partitions in turn. The count cannot change for a job that resumes from a snapshot.
     *
     * @throws IllegalArgumentException if {@code count} is less than 1
     */
    public JdbcSource<T> partitions(int count) {
        if (count < 1) {
            throw new IllegalArgumentException("partitions: the count must be at least 1, but was " + count);
        }
        return with(
                new ScanSettings<>(scan.table(), scan.column(), count, scan.lag(), scan.following(), scan.reader()));
    }

    /**
     * Returns a source that waits the given time for uncommitted rows, and so emits rows that much later. The default
     * is one second.
     *
     * @param longest the longest time between a row receiving its value and its transaction committing; zero if the
     *     table is not written concurrently
     * @throws IllegalArgumentException if {@code longest} is negative
     */
    public JdbcSource<T> lag(Duration longest) {
        if (longest.isNegative()) {
            throw new IllegalArgumentException("lag: the duration must not be negative, but was " + longest);
        }
        return with(new ScanSettings<>(
                scan.table(), scan.column(), scan.partitions(), longest, scan.following(), scan.reader()));
    }

    /**
     * Returns an unbounded source that polls the table for new rows at the given interval.
     *
     * @throws IllegalArgumentException if {@code every} is not positive
     */
    public JdbcSource<T> following(Duration every) {
        if (every.isNegative() || every.isZero()) {
            throw new IllegalArgumentException("following: the interval must be positive, but was " + every);
        }
        return with(new ScanSettings<>(
                scan.table(), scan.column(), scan.partitions(), scan.lag(), Optional.of(every), scan.reader()));
    }

    private JdbcSource<T> with(ScanSettings<T> other) {
        return new JdbcSource<>(database, other);
    }

    /** Returns the names {@code "0"}, {@code "1"} and so on, without querying the database. */
    @Override
    public List<String> partitions() {
        return IntStream.range(0, scan.partitions()).mapToObj(Integer::toString).toList();
    }

    /**
     * Returns the kind of connector, the table, the incrementing column and the number of partitions, which together
     * determine the rows that follow a position. The database's address and credentials, the lag, the polling interval
     * and the row reader may change.
     */
    @Override
    public Map<String, String> snapshotIdentity() {
        return Map.ofEntries(
                Map.entry("connector", "jdbc"),
                Map.entry("table", scan.table().qualified()),
                Map.entry("column", scan.column()),
                Map.entry("partitions", Integer.toString(scan.partitions())));
    }

    /**
     * {@inheritDoc}
     *
     * @throws dev.gyre.stream.api.PermanentFailure if the position was stored for another column or number of
     *     partitions
     */
    @Override
    public Partition<T> open(String name, Optional<Object> position) {
        long read = position.map(scan::valueAt).orElse(RowFetcher.NOTHING);
        return new TablePartitionReader<>(database, scan, Integer.parseInt(name), read);
    }
}
