package dev.gyre.postgres;

import dev.gyre.stream.api.Change;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.connector.ReadAhead;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A source of the changes of one table of PostgreSQL. It emits each existing row as an insertion, and then every later
 * insertion, update and deletion exactly once, in the order of their commits. It never ends.
 *
 * <pre>{@code
 * var changes = PostgresSource.changes(url, "orders", Order.class, "mirror_orders");
 * }</pre>
 *
 * <p>The table needs a primary key and {@code REPLICA IDENTITY FULL}, and the server {@code wal_level = logical}. The source
 * creates its replication slot and its publication, and removes them if the job ends before its first snapshot. The server
 * keeps its log until the job has committed a snapshot, so drop the slot of a job that has ended for good. A table with a
 * virtual generated column is refused, because publishing it would prevent its updates.
 *
 * <p>Instances are immutable. See {@code docs/reference/connectors/postgres.md}.
 *
 * @param <T> the record type of the rows
 * @since 0.3.0
 */
public final class PostgresSource<T> implements Source<Change<T>> {
    private final Capture<T> capture;
    private final ReadAhead readAhead = ReadAhead.ofBytes(ReadAhead.defaultBytes());

    private PostgresSource(Capture<T> capture) {
        this.capture = capture;
    }

    /**
     * Returns a source of the changes of a table. This does not connect to the database.
     *
     * @param url a JDBC URL, such as {@code jdbc:postgresql://db/shop?user=mirror}
     * @param table the name as SQL spells it, such as {@code orders} or {@code shop."Orders"}
     * @param type a record whose components are named after columns; {@code orderId} matches {@code order_id}
     * @param slot the name of the replication slot and of the publication. No other source may use it
     * @throws IllegalArgumentException if {@code url} is not one of PostgreSQL, {@code slot} is not a valid name, or {@code type} is
     *     not a record of supported types
     */
    public static <T> PostgresSource<T> changes(String url, String table, Class<T> type, String slot) {
        if (!url.startsWith("jdbc:postgresql:")) {
            throw new IllegalArgumentException("the URL must begin with jdbc:postgresql:");
        }
        if (!slot.matches("[a-z0-9_]{1,63}")) {
            throw new IllegalArgumentException(
                    "the name of a slot consists of 1 to 63 lower-case letters, digits and underscores, but was \""
                            + slot + "\"");
        }
        return new PostgresSource<>(new Capture<>(url, Map.of(), table, new RowType<>(type), slot, false));
    }

    /** Returns a source whose connections have further properties of the JDBC driver, such as {@code password}. */
    public PostgresSource<T> properties(Map<String, String> properties) {
        var all = new TreeMap<>(capture.properties());
        all.putAll(properties);
        return new PostgresSource<>(new Capture<>(
                capture.url(), all, capture.table(), capture.type(), capture.slot(), capture.hasTruncations()));
    }

    /**
     * Returns a source that emits a {@code TRUNCATE} as the deletion of each row. By default that statement fails the job, because
     * the log does not name its rows. This source creates the trigger {@code gyre_truncate} on the table, which writes them to the log,
     * so a truncation takes time in proportion to the table. It needs PostgreSQL 14 or later.
     */
    public PostgresSource<T> truncations() {
        return new PostgresSource<>(new Capture<>(
                capture.url(), capture.properties(), capture.table(), capture.type(), capture.slot(), true));
    }

    @Override
    public List<String> partitions() {
        return List.of("changes");
    }

    @Override
    public void checkInputAtStart() {
        try (var control = capture.connect()) {
            new Publication(control, capture).keepTableWritable();
            CapturedTable.of(control, capture);
        } catch (SQLException e) {
            throw capture.failure("cannot be read: " + e.getMessage(), e);
        }
    }

    @Override
    public Map<String, String> snapshotIdentity() {
        return Map.of("connector", "postgres", "slot", capture.slot());
    }

    @Override
    public Partition<Change<T>> open(String name, Optional<Object> position) {
        return new ChangeReader<>(capture, position.map(Position::parse).orElse(Position.START), readAhead);
    }

    @Override
    public String toString() {
        return capture.toString();
    }
}
