package dev.gyre.jdbc;

import dev.gyre.jdbc.TableRowWriter.Column;
import dev.gyre.stream.api.Sink;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A sink that writes each record as a row of a database table.
 *
 * <pre>{@code
 * var latest =
 *         JdbcSink.upserts(database, "last_visits", "page", Click::page).column("at", Click::at);
 * var history = JdbcSink.appends(database, "clicks", "page", Click::page).column("at", Click::at);
 * }</pre>
 *
 * <p>{@linkplain #upserts Upserts} keep one row per key and are written within milliseconds. {@linkplain #appends
 * Appends} add every row exactly once, when its snapshot is committed.
 *
 * <p><b>Values</b> may be numbers, strings, characters, booleans, {@code Instant}, {@code OffsetDateTime},
 * {@code ZonedDateTime}, {@code LocalDateTime}, {@code LocalDate}, {@code LocalTime}, {@code UUID}, {@code byte[]},
 * enums (written as their names), null, or an {@code Optional} of these. They are bound as parameters. <b>Names</b> of
 * tables and columns are quoted, so their case must match the database's.
 *
 * <p><b>Failures.</b> If the database is unavailable, the job restarts from its last snapshot, up to ten times as often
 * as its {@code restarts} setting allows for other failures. If the database rejects a row, the job fails with an
 * exception that shows the row. A value of an unsupported type or a null key throws when its record is written, so
 * {@link dev.gyre.stream.Stream#onError()} can skip that record.
 *
 * <p>Instances are immutable: each configuration method returns a new sink. The column functions are called
 * concurrently by all workers.
 *
 * @param <T> the type of the records
 */
public final class JdbcSink<T> implements Sink<T> {
    private final DataSource database;
    private final TableRowWriter<T> table;
    /** The batches that closed upsert writers still had in flight. New writers wait for them. */
    private final Queue<Future<?>> orphanedBatches = new ConcurrentLinkedQueue<>();

    private JdbcSink(DataSource database, TableRowWriter<T> table) {
        this.database = database;
        this.table = table;
    }

    private static <T> JdbcSink<T> of(DataSource database, String table, List<Column<T>> keys, List<Column<T>> others) {
        var name = new TableName(Optional.empty(), table);
        return new JdbcSink<>(database, new TableRowWriter<>(name, keys, others, Optional.empty()));
    }

    /**
     * Returns a sink that inserts a row for each record, or replaces the row with the same key. The table needs a
     * primary key or unique index on the key columns.
     *
     * <p>If the records pass through a {@code keyBy} on the same key, the last value of each key wins. There are two
     * exceptions. After a recovery, a row may briefly return to an older value. While a rescale moves a key, an older
     * value in flight may overwrite a newer one; a {@linkplain #statement custom statement} that compares versions
     * prevents that.
     *
     * @param database a thread-safe source of connections
     * @param table the name of an existing table
     * @param key the name of the key column; {@link #key} adds further ones
     * @param value returns a record's value for that column, which must not be null
     */
    public static <T> JdbcSink<T> upserts(
            DataSource database, String table, String key, Function<? super T, ? extends @Nullable Object> value) {
        return of(database, table, List.of(new Column<T>(key, value)), List.of());
    }

    /**
     * Returns a sink that inserts a row for each record, exactly once. The rows of one worker and one snapshot are
     * inserted in one transaction when that snapshot is committed. Until then they are kept in memory and in the
     * snapshot, up to 256 MiB per worker, so the job must take snapshots regularly.
     *
     * <p>The sink records its transactions in the table {@code gyre_commits}, which it creates in the same schema.
     *
     * @param database a thread-safe source of connections
     * @param table the name of an existing table
     * @param column the name of the first column; {@link #column} adds further ones
     * @param value returns a record's value for that column
     */
    public static <T> JdbcSink<T> appends(
            DataSource database, String table, String column, Function<? super T, ? extends @Nullable Object> value) {
        return of(database, table, List.of(), List.of(new Column<T>(column, value)));
    }

    /**
     * Returns a sink with an additional key column, whose value must not be null.
     *
     * @throws IllegalArgumentException if this sink appends, or already has a column of that name
     */
    public JdbcSink<T> key(String name, Function<? super T, ? extends @Nullable Object> value) {
        if (table.keys().isEmpty()) {
            throw new IllegalArgumentException("a sink that appends to " + table.table() + " has no key: add \"" + name
                    + "\" with column(…), or use upserts(…)");
        }
        return with(new TableRowWriter<>(
                table.table(), more(table.keys(), name, value), table.others(), table.statement()));
    }

    /**
     * Returns a sink with an additional column that is not part of the key.
     *
     * @throws IllegalArgumentException if this sink already has a column of that name
     */
    public JdbcSink<T> column(String name, Function<? super T, ? extends @Nullable Object> value) {
        return with(new TableRowWriter<>(
                table.table(), table.keys(), more(table.others(), name, value), table.statement()));
    }

    private static <T> List<Column<T>> more(
            List<Column<T>> columns, String name, Function<? super T, ? extends @Nullable Object> value) {
        return Stream.concat(columns.stream(), Stream.of(new Column<T>(name, value)))
                .toList();
    }

    /** Returns a sink that writes to the table in the given schema, instead of the connection's default schema. */
    public JdbcSink<T> schema(String name) {
        var inSchema = new TableName(Optional.of(name), table.table().name());
        return with(new TableRowWriter<>(inSchema, table.keys(), table.others(), table.statement()));
    }

    /**
     * Returns a sink that writes each row with the given statement instead of a generated one.
     *
     * @param sql a statement with one {@code ?} per column: first the key columns and then the others, each in the
     *     order in which they were added
     */
    public JdbcSink<T> statement(String sql) {
        return with(new TableRowWriter<>(table.table(), table.keys(), table.others(), Optional.of(sql)));
    }

    private JdbcSink<T> with(TableRowWriter<T> other) {
        return new JdbcSink<>(database, other);
    }

    /**
     * Returns the kind of connector, the mode, the table and the columns in order, because the rows that wait in a
     * snapshot are lists of values for those columns. Only appends keep rows there. The database's address and
     * credentials may change, and so may a custom statement, which is left out because it can contain secrets.
     */
    @Override
    public Map<String, String> snapshotIdentity() {
        return Map.ofEntries(
                Map.entry("connector", "jdbc"),
                Map.entry("mode", table.keys().isEmpty() ? "appends" : "upserts"),
                Map.entry("table", table.table().qualified()),
                Map.entry("columns", String.join(", ", table.columnNames())));
    }

    @Override
    public Writer<T> open(Context context) {
        return table.keys().isEmpty()
                ? new AppendWriter<>(database, table, context)
                : new UpsertWriter<>(database, table, orphanedBatches);
    }

    /** Returns a description of this sink for messages. */
    @Override
    public String toString() {
        return (table.keys().isEmpty() ? "appends to " : "upserts of ") + table.table();
    }
}
