package dev.gyre.jdbc;

import dev.gyre.jdbc.TableRowWriter.Column;
import dev.gyre.stream.api.Sink;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A table of a database as a sink: each record is a row.
 *
 * <pre>{@code
 * .sink("counts", JdbcSink.upserts(database, "word_counts", "word", WordCount::word).column("count", WordCount::count))
 * .sink("clicks", JdbcSink.appends(database, "clicks", "at", Click::at).column("page", Click::page))
 * }</pre>
 *
 * <p><b>Upserts</b> put a row in the place of the one with its key, within milliseconds. The last value of a key wins if its records come through a {@code keyBy} with that key. While a rescale moves a key, a value on its way may come behind a newer one. After a recovery rows may have
 * an older value for a moment. The table has a primary key or a unique index of the key's columns.
 *
 * <p><b>Appends</b> add each row exactly once, when the snapshot is committed that it belongs to: all rows of a worker and a snapshot appear at once. What is committed is noted in the table {@code gyre_commits}, which
 * the sink makes beside the other.
 *
 * <p><b>Values</b> are numbers, text, booleans, {@code Instant} and other dates and times of {@code java.time}, UUIDs, {@code byte[]}, enums (by their names), null and {@code Optional}. They are bound, and names are
 * quoted: whatever they hold stays text. So they are to be written as the table has them, lower and upper case too.
 *
 * <p><b>Failures.</b> A database that is away is waited for, as the settings of the job have it. A row that it refuses ends the job with a message that has the row. A value that no column can have fails at its record, which
 * {@code onError} can send elsewhere.
 *
 * <p><b>Threads.</b> No worker waits for the database: for each sink it has a thread with a connection that does. While a batch is on its way the next one gathers, up to a bound.
 *
 * <p>Immutable. The source of connections is for several threads, with or without a pool.
 *
 * @param <T> the records
 */
public final class JdbcSink<T> implements Sink<T> {
    private final DataSource database;
    private final TableRowWriter<T> table;
    /** See {@link UpsertWriter}. */
    private final Queue<Future<?>> leftBehind = new ConcurrentLinkedQueue<>();

    private JdbcSink(DataSource database, TableRowWriter<T> table) {
        this.database = database;
        this.table = table;
    }

    private static <T> JdbcSink<T> of(DataSource database, String table, List<Column<T>> keys, List<Column<T>> others) {
        var name = new TableName(Optional.empty(), table);
        return new JdbcSink<>(database, new TableRowWriter<>(name, keys, others, Optional.empty()));
    }

    /**
     * Puts rows in the places of those with the same key.
     *
     * @param key the column that tells rows apart; {@link #key} adds others
     */
    public static <T> JdbcSink<T> upserts(
            DataSource database, String table, String key, Function<? super T, ? extends @Nullable Object> value) {
        return of(database, table, List.of(new Column<T>(key, value)), List.of());
    }

    /**
     * Adds rows, each exactly once.
     *
     * @param column the first one; {@link #column} adds others
     */
    public static <T> JdbcSink<T> appends(
            DataSource database, String table, String column, Function<? super T, ? extends @Nullable Object> value) {
        return of(database, table, List.of(), List.of(new Column<T>(column, value)));
    }

    /**
     * Another column of the key.
     *
     * @throws IllegalArgumentException when rows are appended
     */
    public JdbcSink<T> key(String name, Function<? super T, ? extends @Nullable Object> value) {
        if (table.keys().isEmpty()) {
            throw new IllegalArgumentException("rows are appended to " + table.table()
                    + " whatever their keys are: give \"" + name + "\" with column(…), or use upserts(…)");
        }
        return with(new TableRowWriter<>(
                table.table(), more(table.keys(), name, value), table.others(), table.statement()));
    }

    /** Another column. */
    public JdbcSink<T> column(String name, Function<? super T, ? extends @Nullable Object> value) {
        return with(new TableRowWriter<>(
                table.table(), table.keys(), more(table.others(), name, value), table.statement()));
    }

    private static <T> List<Column<T>> more(
            List<Column<T>> columns, String name, Function<? super T, ? extends @Nullable Object> value) {
        return Stream.concat(columns.stream(), Stream.of(new Column<T>(name, value)))
                .toList();
    }

    /** The same table in a schema. */
    public JdbcSink<T> schema(String name) {
        var inSchema = new TableName(Optional.of(name), table.table().name());
        return with(new TableRowWriter<>(inSchema, table.keys(), table.others(), table.statement()));
    }

    /**
     * Writes rows with a statement of your own.
     *
     * @param sql has a {@code ?} for each column: those of the key first, each in the order in which they were given
     */
    public JdbcSink<T> statement(String sql) {
        return with(new TableRowWriter<>(table.table(), table.keys(), table.others(), Optional.of(sql)));
    }

    private JdbcSink<T> with(TableRowWriter<T> other) {
        return new JdbcSink<>(database, other);
    }

    @Override
    public Writer<T> open(Context context) {
        return table.keys().isEmpty()
                ? new AppendWriter<>(database, table, context)
                : new UpsertWriter<>(database, table, leftBehind);
    }

    /** For messages. */
    @Override
    public String toString() {
        return (table.keys().isEmpty() ? "appends to " : "upserts of ") + table.table();
    }
}
