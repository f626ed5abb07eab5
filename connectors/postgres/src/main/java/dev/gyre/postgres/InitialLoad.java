package dev.gyre.postgres;

import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.connector.BackgroundThread;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyOut;

/**
 * Reads the rows that are not loaded yet, table by table and in {@linkplain Progress.Part parts}.
 *
 * <p>A statement such as {@code ALTER TABLE} waits for the lock of the load, and all other users of the table wait behind that
 * statement. A part therefore ends as soon as it blocks another session.
 *
 * <p>A reload emits its deletions before its other differences. A {@link Reconciler} identifies a row by the text of its key,
 * whereas a sink may take two texts for one key, so a later deletion could remove the row that has replaced the deleted one.
 * Each part therefore reads its keys first, has the reconciler delete the rows that are missing, and then reads its rows in
 * the same snapshot of the database. In between it waits for a snapshot of the job, because only a barrier orders records that
 * pass through different workers.
 */
final class InitialLoad {
    /** The time between two checks of the server, and so about the longest for which the load blocks a session. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    private static final String IS_BLOCKING = """
        SELECT EXISTS (SELECT FROM pg_locks WHERE NOT granted AND locktype = 'relation'
                                                  AND ?::int = ANY (pg_blocking_pids(pid)))""";

    private static final String MARK = "SELECT pg_logical_emit_message(true, 'gyre', '') - '0/0', pg_current_xact_id()";

    private static final String AFTER_MARK = """
        SELECT pg_current_wal_insert_lsn() - '0/0',
               ceil(extract(epoch FROM clock_timestamp() - '2000-01-01 00:00Z'::timestamptz) * 1000000)::int8""";

    private final Capture capture;
    private final Catalog catalog;
    private final Connection control;
    private final Feed feed;
    private long checkedNanos = System.nanoTime();

    InitialLoad(Capture capture, Catalog catalog, Connection control, Feed feed) {
        this.capture = capture;
        this.catalog = catalog;
        this.control = control;
        this.feed = feed;
    }

    /** Loads until all tables are complete, or {@code self} is closed. */
    void run(BackgroundThread self) throws SQLException, InterruptedException {
        boolean isSlotOlder = !feed.position().isStart() || Boolean.TRUE.equals(feed.hasFoundSlot);
        if (isSlotOlder && feed.position().tables().stream().noneMatch(Progress::hasBegun)) {
            // The slot may be older than the publication, and the server cannot decode what was written before that.
            awaitOpenTransactions(self);
            long end = flushLog(self);
            feed.moveTo(feed.position().skippingTo(end));
        }
        if (!feed.position().tables().stream().allMatch(Progress::hasBegun)) {
            awaitOpenTransactions(self);
        }
        for (int i = 0; i < catalog.size(); i++) {
            while (!self.isClosed() && feed.position().tables().get(i).isLoading()) {
                try (var connection = capture.connect()) {
                    feed.position().history().require(connection);
                    loadPart(connection, i, self);
                }
                feed.flush();
            }
        }
    }

    /** Loads until the table ends, another session needs its lock, or {@code self} is closed. */
    private void loadPart(Connection connection, int index, BackgroundThread self)
            throws SQLException, InterruptedException {
        var selection = catalog.table(index).selection();
        // The query takes the lock. LOCK TABLE would need a privilege for all columns.
        Sql.run(connection, Sql.BEGIN_SNAPSHOT + "; SELECT" + from(catalog.table(index)) + " LIMIT 0");
        var table = CapturedTable.of(connection, selection, List.of());
        catalog.refresh(index);
        if (!catalog.table(index).equals(table)) {
            return; // it was altered after the snapshot, to which a rewritten table looks empty
        }
        var pid = Sql.value(connection, "SELECT pg_backend_pid()");
        var snapshot = Visibility.of(connection);
        long horizon = flushLog(self);

        Feed.Waiter waiter = condition -> await(condition, pid, self);
        // No earlier step has the position after the deletions, because that needs the horizon of this part.
        if (feed.position().tables().get(index).hasEarlierLoad()
                && !(deleteMissing(connection, index, horizon, waiter) && feed.awaitSnapshot(waiter))) {
            return;
        }
        var current = feed.position().tables().get(index);
        var from = current.parts().isEmpty() ? current.countingAnew() : current;
        var names =
                table.neededColumns().stream().map(CapturedTable.Column::name).toList();
        var binder = new RowBinder(capture, table, Schema.Former.NONE, catalog.sender(index), names);
        var rows = copy(connection, table, table.neededColumns(), from.parts());
        while (waiter.until(feed::hasRoom)) {
            var line = rows.readFromCopy();
            if (line == null) {
                var complete = from.counting(Volume::atEndOfLoad).with(new Progress.Part(snapshot, List.of()), horizon);
                feed.moveTo(feed.position().with(index, complete, horizon));
                return;
            }
            var row = CopyText.values(line, names.size());
            from = from.counting(volume -> volume.afterLoading(line.length));
            var progress = from.with(new Progress.Part(snapshot, binder.key(row)), horizon);
            feed.add(
                    feed.position().with(index, progress, horizon),
                    line.length,
                    step -> binder.convert(null, row, false, step));
        }
    }

    /** Deletes the kept rows that are neither loaded nor in the rest of the table. Returns false if the load must stop. */
    private boolean deleteMissing(Connection connection, int index, long horizon, Feed.Waiter waiter)
            throws SQLException, InterruptedException {
        var table = catalog.table(index);
        var sender = catalog.sender(index).orElseThrow();
        var progress = feed.position().tables().get(index);
        var columns = table.key().columns();
        feed.add(feed.position(), 0, step -> sender.toAll(RowEvent.Kind.UNMARK, step));
        var keys = copy(connection, table, columns, progress.parts());
        while (waiter.until(feed::hasRoom)) {
            var line = keys.readFromCopy();
            if (line == null) {
                // A sweep that was interrupted begins again, because its marks were those of another snapshot.
                var start = new Progress.Pass(RowEvent.Kind.SWEEP, "", 0);
                return new BucketPasses(catalog, control, feed, waiter).run(index, start, horizon, swept -> swept);
            }
            var key = new ArrayList<String>(columns.size());
            for (var text : CopyText.values(line, columns.size())) {
                key.add(Objects.requireNonNull(text));
            }
            feed.add(feed.position(), line.length, step -> sender.toRow(RowEvent.Kind.MARK, key, List.of(), step));
        }
        return false;
    }

    /**
     * Waits until all transactions that are open now have ended. One that waits for a synchronous standby may have its commit
     * before the slot, and yet be invisible.
     */
    private void awaitOpenTransactions(BackgroundThread self) throws SQLException, InterruptedException {
        var next = Sql.value(control, "SELECT pg_current_xact_id()");
        var haveEnded = "SELECT pg_snapshot_xmin(pg_current_snapshot()) > ?::xid8";
        while (!self.isClosed() && !Sql.isTrue(Sql.value(control, haveEnded, next))) {
            feed.loadWarning = Optional.of(OperatorProblem.SOURCE_AWAITS_TRANSACTIONS.problem(
                    "the load of " + capture + " waits for the open transactions of the server to end"));
            feed.measure(new Slot(control, capture));
            self.pause(PAUSE);
        }
        feed.loadWarning = Optional.empty();
    }

    /**
     * Makes all commits so far durable, so that no crash takes back a loaded row, and returns a position after them. The transaction
     * that does this becomes the anchor, if the log can show it.
     */
    private long flushLog(BackgroundThread self) throws SQLException, InterruptedException {
        Sql.run(control, "SET synchronous_commit = local");
        try {
            var mark = Sql.rows(control, MARK).getFirst();
            long lsn = Long.parseLong(mark.get(0));
            if (new Slot(control, capture).canSendMessages()) {
                var after = Sql.rows(control, AFTER_MARK).getFirst();
                var anchor = new Anchor(
                        lsn,
                        Long.parseLong(after.get(0)),
                        (int) Long.parseLong(mark.get(1)),
                        Long.parseLong(after.get(1)));
                feed.moveTo(feed.position().anchoredAt(anchor));
            }
            return lsn;
        } catch (SQLException e) {
            if (!Sql.INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
                throw e;
            }
        }
        // The commit of a transaction that has only an id is flushed too, but in the background.
        long end = Sql.number(control, "SELECT pg_current_wal_insert_lsn() - '0/0' + 1, pg_current_xact_id()");
        while (!self.isClosed() && Sql.number(control, "SELECT pg_current_wal_flush_lsn() - '0/0'") < end) {
            self.pause(PAUSE);
        }
        return end;
    }

    private static String from(CapturedTable table) {
        return (table.isPartitioned() ? " FROM " : " FROM ONLY ") + table.name();
    }

    /** Requests the rows after {@code loaded}. The driver holds one at a time, whereas a cursor fetches many of any size. */
    private static CopyOut copy(
            Connection connection, CapturedTable table, List<CapturedTable.Column> selected, List<Progress.Part> loaded)
            throws SQLException {
        Sql.run(connection, "SET LOCAL enable_sort = off; SET LOCAL max_parallel_workers_per_gather = 0");
        var columns = selected.stream().map(CapturedTable.Column::quoted).collect(Collectors.joining(", "));
        var rest = loaded.isEmpty()
                ? ""
                : " WHERE "
                        + table.key()
                                .after(connection, table.oid(), loaded.getLast().lastKey());
        var query = "SELECT " + columns + from(table) + rest + " ORDER BY "
                + table.key().list();
        return connection.unwrap(PGConnection.class).getCopyAPI().copyOut("COPY (" + query + ") TO STDOUT");
    }

    /** Waits for a condition. Returns false if the load, whose server process is {@code pid}, must stop. */
    private boolean await(BooleanSupplier condition, String pid, BackgroundThread self)
            throws SQLException, InterruptedException {
        while (!self.isClosed() && !isBlocking(pid)) {
            if (condition.getAsBoolean()) {
                return true;
            }
            self.pause(PAUSE);
        }
        return false;
    }

    private boolean isBlocking(String pid) throws SQLException {
        if (System.nanoTime() - checkedNanos < PAUSE.toNanos()) {
            return false;
        }
        feed.measure(new Slot(control, capture));
        boolean isBlocking = Sql.isTrue(Sql.value(control, IS_BLOCKING, pid));
        checkedNanos = System.nanoTime();
        return isBlocking;
    }
}
