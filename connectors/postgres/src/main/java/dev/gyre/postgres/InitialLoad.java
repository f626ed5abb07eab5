package dev.gyre.postgres;

import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.connector.BackgroundThread;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of a table that are not loaded yet, as one {@linkplain Position.Part part}.
 *
 * <p>A statement such as {@code ALTER TABLE} waits for the lock of the load, and all other users of the table wait behind that
 * statement. The part therefore ends as soon as it blocks another session.
 */
final class InitialLoad<T> {
    private static final int FETCH_ROWS = 500;

    /** The time between two checks of the server, and so about the longest for which the load blocks a session. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    private static final String IS_BLOCKING = """
        SELECT EXISTS (SELECT FROM pg_locks WHERE NOT granted AND locktype = 'relation'
                                                  AND ?::int = ANY (pg_blocking_pids(pid)))""";

    private final Capture<T> capture;
    private final CapturedTable table;
    private final Connection control;
    private final Feed<T> feed;
    private long checkedNanos = System.nanoTime();

    InitialLoad(Capture<T> capture, CapturedTable table, Connection control, Feed<T> feed) {
        this.capture = capture;
        this.table = table;
        this.control = control;
        this.feed = feed;
    }

    /** Loads until the table ends, another session needs its lock, or {@code self} is closed. */
    void run(Position from, BackgroundThread self) throws SQLException, InterruptedException {
        if (from.parts().isEmpty()) {
            awaitOpenTransactions(self);
        }
        try (var connection = capture.connect()) {
            connection.setAutoCommit(false);
            // The lock precedes the snapshot, to which a table that is rewritten later would look empty.
            Sql.run(
                    connection,
                    "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY; SET LOCAL enable_sort = off;"
                            + " LOCK TABLE ONLY " + table.name() + " IN ACCESS SHARE MODE");
            if (!CapturedTable.of(control, capture).equals(table)) {
                return; // it was altered while the load waited
            }
            var pid = Sql.value(connection, "SELECT pg_backend_pid()");
            var snapshot = Visibility.parse(Sql.value(connection, "SELECT pg_current_snapshot()"));
            long horizon = flushLog();

            var loaded = from.parts().isEmpty()
                    ? List.<String>of()
                    : from.parts().getLast().lastKey();
            var columns = neededColumns();
            var binder = new RowBinder<>(
                    capture,
                    table,
                    columns.stream().map(CapturedTable.Column::name).toList());
            try (var query = Sql.prepare(connection, select(columns, !loaded.isEmpty()), loaded)) {
                query.setFetchSize(FETCH_ROWS);
                try (var rows = query.executeQuery()) {
                    while (rows.next()) {
                        if (!awaitRoom(pid, self)) {
                            return;
                        }
                        var row = values(rows, columns.size());
                        var part = new Position.Part(snapshot, binder.key(row));
                        feed.add(from.with(part, horizon), length(row), step -> binder.convert(null, row, step));
                    }
                }
            }
            if (!self.isClosed()) {
                feed.moveTo(from.with(new Position.Part(snapshot, List.of()), horizon));
            }
        }
    }

    /**
     * Waits until all transactions that are open now have ended. One that waits for a synchronous standby may have its commit
     * before the slot, and yet be invisible.
     */
    private void awaitOpenTransactions(BackgroundThread self) throws SQLException, InterruptedException {
        var next = Sql.value(control, "SELECT pg_current_xact_id()");
        var haveEnded = "SELECT pg_snapshot_xmin(pg_current_snapshot()) > ?::xid8";
        while (!self.isClosed() && !Sql.isTrue(Sql.value(control, haveEnded, next))) {
            feed.warnings = List.of(OperatorProblem.SOURCE_AWAITS_TRANSACTIONS.problem(
                    "the load of " + capture + " waits for the open transactions of the server to end"));
            self.pause(PAUSE);
        }
        feed.warnings = List.of();
    }

    /** Makes all commits so far durable, so that no crash takes back a loaded row, and returns a position after them. */
    private long flushLog() throws SQLException {
        Sql.run(control, "SET synchronous_commit = local");
        return Long.parseLong(Sql.value(control, "SELECT pg_logical_emit_message(true, 'gyre', '') - '0/0'"));
    }

    private List<CapturedTable.Column> neededColumns() {
        return table.columns().stream()
                .filter(column -> table.key().contains(column)
                        || capture.type().components().stream().anyMatch(component -> component.matches(column.name())))
                .toList();
    }

    private String select(List<CapturedTable.Column> columns, boolean isAfterKey) {
        return "SELECT " + columns.stream().map(CapturedTable.Column::quoted).collect(Collectors.joining(", "))
                + " FROM ONLY " + table.name()
                + (isAfterKey ? " WHERE (" + table.keyList() + ") > " + table.keyParameters() : "") + " ORDER BY "
                + table.keyList();
    }

    /** Waits until the feed has room for a row. Returns false if the load, whose server process is {@code pid}, must stop. */
    private boolean awaitRoom(String pid, BackgroundThread self) throws SQLException, InterruptedException {
        while (!self.isClosed() && !isBlocking(pid)) {
            if (feed.hasRoom()) {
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
        boolean isBlocking = Sql.isTrue(Sql.value(control, IS_BLOCKING, pid));
        checkedNanos = System.nanoTime();
        return isBlocking;
    }

    private static @Nullable String[] values(ResultSet rows, int count) throws SQLException {
        @Nullable String[] values = new String[count];
        for (int i = 0; i < count; i++) {
            values[i] = rows.getString(i + 1);
        }
        return values;
    }

    private static long length(@Nullable String[] row) {
        long length = 0;
        for (var value : row) {
            length += value == null ? 0 : value.length();
        }
        return length;
    }
}
