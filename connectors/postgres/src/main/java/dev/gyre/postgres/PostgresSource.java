package dev.gyre.postgres;

import dev.gyre.stream.Job;
import dev.gyre.stream.Stream;
import dev.gyre.stream.api.Change;
import dev.gyre.stream.api.ChangeEvent;
import dev.gyre.stream.api.FailedRecord;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.api.RawRecord;
import dev.gyre.stream.api.Source;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A source of the changes of one or {@linkplain #and several} tables of PostgreSQL. It emits each existing row as an insertion, and then every later
 * insertion, update and deletion exactly once, in the order of their commits. It never ends.
 *
 * <pre>{@code
 * var changes = PostgresSource.changes(url, "orders", Order.class, "mirror_orders");
 * }</pre>
 *
 * <p>Each table needs a primary key and {@code REPLICA IDENTITY FULL}, and the server {@code wal_level = logical}. The source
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
    private final Capture capture;
    private final CaptureSource<Change<T>> changes;

    private PostgresSource(Capture capture) {
        this.capture = capture;
        this.changes = new CaptureSource<>(capture, Envelope.Form.BARE);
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
     * @throws IllegalStateException if the application's JDBC driver is too old
     */
    public static <T> PostgresSource<T> changes(String url, String table, Class<T> type, String slot) {
        DriverVersion.check();
        if (!url.startsWith("jdbc:postgresql:")) {
            throw new IllegalArgumentException("the URL must begin with jdbc:postgresql:");
        }
        if (!slot.matches("[a-z0-9_]{1,63}")) {
            throw new IllegalArgumentException(
                    "the name of a slot consists of 1 to 63 lower-case letters, digits and underscores, but was \""
                            + slot + "\"");
        }
        return new PostgresSource<>(
                new Capture(url, Map.of(), List.of(new Selection(table, new RowType(type))), slot, false, Set.of()));
    }

    /**
     * Returns a source that also reads another table through the same slot. {@link #select} separates the tables again.
     *
     * <pre>{@code
     * var shop =
     *         PostgresSource.changes(url, "orders", Order.class, "shop").and("users", User.class);
     * var changes = flow.source("shop", shop);
     * var orders = PostgresSource.select(changes, Order.class);
     * }</pre>
     *
     * <p>The tables are loaded one after the other. A job that resumes with a further table loads only that one.
     *
     * @param table the name as SQL spells it
     * @param type a record as for {@link #changes}
     * @throws IllegalArgumentException if {@code type} has unsupported components, or is that of another table of this source
     * @since 0.4.0
     */
    public PostgresSource<Record> and(String table, Class<? extends Record> type) {
        var all = new ArrayList<>(capture.tables());
        for (var other : all) {
            if (other.type().recordClass() == type) {
                throw new IllegalArgumentException("table " + table + " needs a record of its own, but "
                        + type.getName() + " is that of " + other);
            }
        }
        all.add(new Selection(table, new RowType(type)));
        return new PostgresSource<>(new Capture(
                capture.url(),
                capture.properties(),
                all,
                capture.slot(),
                capture.hasTruncations(),
                capture.accepted()));
    }

    /**
     * Returns the changes of one table among those of {@linkplain #and several}.
     *
     * @param type the record of that table. The stream is empty if no table has it
     * @since 0.4.0
     */
    public static <R extends Record> Stream<Change<R>> select(Stream<Change<Record>> changes, Class<R> type) {
        return changes.filter(change -> type.isInstance(change.row())).map(change -> change.map(type::cast));
    }

    /**
     * Returns a source that resumes after a migration which has failed the job with {@link OperatorProblem#TABLE_MIGRATED}. The
     * rows that were emitted before are not corrected. From then on, updates of that table are emitted even if their two records
     * are equal, so updating a row repairs its copies.
     *
     * @param migration the text that the failure gives for this method. Any other has no effect
     * @since 0.4.0
     */
    public PostgresSource<T> accepting(String migration) {
        var all = new HashSet<>(capture.accepted());
        all.add(migration);
        return new PostgresSource<>(new Capture(
                capture.url(), capture.properties(), capture.tables(), capture.slot(), capture.hasTruncations(), all));
    }

    /** Returns a source whose connections have further properties of the JDBC driver, such as {@code password}. */
    public PostgresSource<T> properties(Map<String, String> properties) {
        var all = new TreeMap<>(capture.properties());
        all.putAll(properties);
        return new PostgresSource<>(new Capture(
                capture.url(), all, capture.tables(), capture.slot(), capture.hasTruncations(), capture.accepted()));
    }

    /**
     * Returns a source that emits a {@code TRUNCATE} as the deletion of each row. By default that statement fails the job, because
     * the log does not name its rows. This source creates the trigger {@code gyre_truncate} on each table, which writes them to the log,
     * so a truncation takes time in proportion to the table. It needs PostgreSQL 14 or later, and does not apply to partitioned tables.
     */
    public PostgresSource<T> truncations() {
        return new PostgresSource<>(new Capture(
                capture.url(), capture.properties(), capture.tables(), capture.slot(), true, capture.accepted()));
    }

    /**
     * Returns a source with these tables and settings that keeps the rows in the job's state. It loads a table again where this
     * source would fail, and emits the differences.
     *
     * @since 0.4.0
     */
    public ReconciledSource<T> reconciled() {
        return new ReconciledSource<>(capture.reconciled(""), Optional.empty());
    }

    /**
     * Adds this source to a job, and returns its changes with their commits, and boundaries between the transactions.
     *
     * <pre>{@code
     * var events = shop.transactions(flow, "shop");
     * }</pre>
     *
     * <p>The first boundary follows the load of all tables, and the changes that were committed during it. Later ones follow a
     * transaction, about twenty times a second at most. The job can serialize the events if it can serialize the rows.
     *
     * @param name the name of the source
     * @throws IllegalArgumentException if that name is taken
     * @since 0.4.0
     */
    public Stream<ChangeEvent<T>> transactions(Job.Flow flow, String name) {
        return events().addTo(flow, name);
    }

    /**
     * Adds this source as {@link #transactions(Job.Flow, String)} does, but diverts the rows that are not valid records instead of
     * failing the job. They count as absent.
     *
     * @param onError called with the stream of these rows, which it must use, for example by adding a sink
     * @since 0.4.0
     */
    public Stream<ChangeEvent<T>> transactions(
            Job.Flow flow, String name, Consumer<Stream<FailedRecord<RawRecord>>> onError) {
        var events = events();
        events.registerTypes(flow);
        return flow.onError(onError).source(name, events);
    }

    private CaptureSource<ChangeEvent<T>> events() {
        return new CaptureSource<>(capture, Envelope.Form.EVENTS);
    }

    @Override
    public List<String> partitions() {
        return changes.partitions();
    }

    @Override
    public void checkInputAtStart() {
        changes.checkInputAtStart();
    }

    @Override
    public Map<String, String> snapshotIdentity() {
        return changes.snapshotIdentity();
    }

    @Override
    public Partition<Change<T>> open(String name, Optional<Object> position) {
        return changes.open(name, position);
    }

    @Override
    public String toString() {
        return capture.toString();
    }
}
