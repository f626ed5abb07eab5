package dev.gyre.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * Holds a partition's limit back while transactions of PostgreSQL that may have lower values are open.
 *
 * <p>When the {@link Horizon} reaches a value, every transaction with a lower one has written its row, and so holds a lock on the
 * table. The value is released when those transactions have ended. Locks are visible to every user, and unlike a snapshot of the
 * database they tell which table a transaction has written to. For a view or a query, all writers of the database count.
 */
final class OpenWriters {
    private static final String QUERY = """
SELECT DISTINCT own.transactionid::text
FROM pg_catalog.pg_locks own JOIN pg_catalog.pg_locks used USING (virtualtransaction)
WHERE own.locktype = 'transactionid' AND own.mode = 'ExclusiveLock' AND used.mode = 'RowExclusiveLock'
  AND used.database = (SELECT oid FROM pg_catalog.pg_database WHERE datname = current_database())
  AND (? = 0 OR used.relation::bigint IN (
      WITH RECURSIVE parts (id) AS (
          SELECT ?::bigint UNION SELECT inhrelid::bigint FROM pg_catalog.pg_inherits, parts WHERE inhparent::bigint = id)
      SELECT id FROM parts))""";

    /** The time after which a wait is reported. */
    private static final Duration REPORTED_WAIT = Duration.ofSeconds(10);

    /** The oldest value that waits, and the latest. Keeping no others bounds the memory, and delays a row by one more transaction at most. */
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

    private OptionalLong offered = OptionalLong.empty();
    private OptionalLong released = OptionalLong.empty();
    private volatile Optional<String> warning = Optional.empty();

    private record Waiting(long value, Set<String> transactions, long sinceNanos) {}

    /** Returns whether a database can say which transactions are open. Others that speak PostgreSQL's protocol may lack its locks. */
    static boolean areVisibleIn(Connection connection) throws SQLException {
        if (Dialect.of(connection) != Dialect.POSTGRESQL) {
            return false;
        }
        try (var statement = connection.createStatement();
                var row = statement.executeQuery(
                        "SELECT 1 FROM pg_catalog.pg_proc WHERE proname = 'pg_lock_status' AND version() LIKE 'PostgreSQL%' AND version() NOT LIKE '%Redshift%'")) {
            return row.next();
        }
    }

    /** Returns the greatest value that may be read, given the horizon's. This may end the connection's transaction. */
    OptionalLong limit(Connection connection, OptionalLong tableId, OptionalLong horizon) throws SQLException {
        if (horizon.isEmpty() || horizon.getAsLong() < offered.orElse(Long.MIN_VALUE)) { // the table has shrunk
            waiting.clear();
            released = OptionalLong.empty();
        }
        boolean isNew = horizon.isPresent() && !horizon.equals(offered);
        if (isNew || !waiting.isEmpty()) {
            var open = query(connection, tableId.orElse(0));
            connection.commit(); // with repeatable reads, this transaction would hide the rows of those that have just
            // ended
            if (isNew) {
                if (waiting.size() > 1) {
                    waiting.removeLast();
                }
                waiting.add(new Waiting(horizon.getAsLong(), new TreeSet<>(open), System.nanoTime()));
            }
            waiting.forEach(entry -> entry.transactions().retainAll(open));
            while (!waiting.isEmpty() && waiting.element().transactions().isEmpty()) {
                released = OptionalLong.of(waiting.remove().value());
            }
        }
        offered = horizon;
        warning = Optional.ofNullable(waiting.peek())
                .filter(oldest -> System.nanoTime() - oldest.sinceNanos() > REPORTED_WAIT.toNanos())
                .map(
                        oldest -> " is not read further until the open transactions " + oldest.transactions()
                                + " have ended, because they may add earlier rows. Find them by backend_xid in pg_stat_activity");
        return released;
    }

    private static Set<String> query(Connection connection, long table) throws SQLException {
        try (var statement = connection.prepareStatement(QUERY)) {
            statement.setLong(1, table);
            statement.setLong(2, table);
            try (var rows = statement.executeQuery()) {
                var transactions = new TreeSet<String>();
                while (rows.next()) {
                    transactions.add(rows.getString(1));
                }
                return transactions;
            }
        }
    }

    boolean isWaiting() {
        return !waiting.isEmpty();
    }

    /** Returns a warning about a long wait, worded to follow the name of the table. Any thread may call this method. */
    Optional<String> warning() {
        return warning;
    }
}
