package dev.gyre.jdbc;

import dev.gyre.stream.api.Source;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import javax.sql.DataSource;

/**
 * A table or a view of a database as a source, in the order of a column that rises with each new row: one of integers, as a sequence gives them, or of timestamps.
 *
 * <pre>{@code
 * flow.source("orders", JdbcSource.of(database, "orders", "id", row -> new Order(row.getLong("id"), row.getString("customer"))))
 * }</pre>
 *
 * <p><b>What it sees.</b> Each row once, when its value is the next. A rising column tells nothing of rows that are deleted, and of changed ones only if the change gives them a new value, as a time of the last change does; of
 * several changes it may tell the last alone. Rows without a value are not read.
 *
 * <p><b>Late rows.</b> A row gets its value before its transaction ends, so others with greater values may be there first. Rows are therefore read when they have been there for {@linkplain #lag a second}. Transactions that take longer than this
 * lag from such a value to their end may lose rows: set it to the longest that there are.
 *
 * <p><b>End.</b> It ends with the rows that there are at the beginning. A job that is told to read on, or started again, goes on behind them. With {@link #following} it never ends.
 *
 * <p>The column needs an index. Immutable. The source of connections serves several threads: there is one for each partition. No worker waits for the database.
 *
 * @param <T> the records
 */
public final class JdbcSource<T> implements Source<T> {
    private static final Duration LAG = Duration.ofSeconds(1);

    private final DataSource database;
    private final TableScanSettings<T> scan;

    /**
     * Makes a record of a row.
     *
     * @param <T> the records
     */
    @FunctionalInterface
    public interface RowReader<T> {
        /**
         * Reads the columns that it needs, on a thread of the source.
         *
         * @param row the present one; not to be moved
         */
        T read(ResultSet row) throws SQLException;
    }

    private JdbcSource(DataSource database, TableScanSettings<T> scan) {
        this.database = database;
        this.scan = scan;
    }

    /**
     * All rows of a table, in one partition.
     *
     * @param column rises with each new row
     */
    public static <T> JdbcSource<T> of(DataSource database, String table, String column, RowReader<T> reader) {
        var name = new TableName(Optional.empty(), table);
        return new JdbcSource<>(database, new TableScanSettings<>(name, column, 1, LAG, Optional.empty(), reader));
    }

    /** The same table in a schema. */
    public JdbcSource<T> schema(String name) {
        var table = new TableName(Optional.of(name), scan.table().name());
        return with(new TableScanSettings<>(
                table, scan.column(), scan.partitions(), scan.lag(), scan.following(), scan.reader()));
    }

    /**
     * The same rows in several partitions, which are read at a time. Each has ranges of the column's values in turn, of ten thousand numbers or an hour. The number stays for as long as the job goes on from its snapshots.
     *
     * @param count at least 1
     */
    public JdbcSource<T> partitions(int count) {
        if (count < 1) {
            throw new IllegalArgumentException("a table is read in at least 1 partition, not in " + count);
        }
        return with(new TableScanSettings<>(
                scan.table(), scan.column(), count, scan.lag(), scan.following(), scan.reader()));
    }

    /**
     * How long a row may take from its value to the end of its transaction. Rows come that much later.
     *
     * @param longest zero, if nobody writes to the table meanwhile
     */
    public JdbcSource<T> lag(Duration longest) {
        if (longest.isNegative()) {
            throw new IllegalArgumentException("rows are there some time after they got their value, not " + longest);
        }
        return with(new TableScanSettings<>(
                scan.table(), scan.column(), scan.partitions(), longest, scan.following(), scan.reader()));
    }

    /**
     * The same table, of which more is expected: the source never ends.
     *
     * @param every how long to wait before it is looked at again
     */
    public JdbcSource<T> following(Duration every) {
        if (every.isNegative() || every.isZero()) {
            throw new IllegalArgumentException("a table is looked at again after a time above zero, not " + every);
        }
        return with(new TableScanSettings<>(
                scan.table(), scan.column(), scan.partitions(), scan.lag(), Optional.of(every), scan.reader()));
    }

    private JdbcSource<T> with(TableScanSettings<T> other) {
        return new JdbcSource<>(database, other);
    }

    /** {@code 0}, {@code 1} and so on: where each begins follows from its number, and nobody has to ask the database. */
    @Override
    public List<String> partitions() {
        return IntStream.range(0, scan.partitions()).mapToObj(Integer::toString).toList();
    }

    /** {@inheritDoc} @throws dev.gyre.stream.api.PermanentFailure when the position is that of another table, column or number of partitions */
    @Override
    public Partition<T> open(String name, Optional<Object> position) {
        long read = position.map(scan::valueAt).orElse(PartitionRowFetcher.NOTHING);
        return new TablePartitionReader<>(database, scan, Integer.parseInt(name), read);
    }
}
