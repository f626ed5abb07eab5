package dev.gyre.postgres;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What the catalog says about a table whose changes can be captured.
 *
 * @param schema quoted where necessary
 * @param name qualified, and quoted where necessary
 * @param key the columns of the primary key, in its order
 */
record CapturedTable(long oid, String schema, String name, List<Column> columns, List<Column> key) {
    private static final String TABLE = """
        SELECT c.oid, format('%I.%I', n.nspname, c.relname), c.relkind = 'r' AND c.relpersistence = 'p'
                       AND NOT EXISTS (SELECT FROM pg_inherits WHERE inhparent = c.oid),
               c.relreplident = 'f', current_setting('wal_level'),
               (SELECT min(attname::text) FROM pg_attribute WHERE attrelid = c.oid AND attgenerated = 'v'),
               quote_ident(n.nspname)
        FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE c.oid = to_regclass(?)""";

    private static final String COLUMNS = """
        SELECT attnum, attname, quote_ident(attname), coalesce(base.typname, t.typname),
               '::' || format_type(atttypid, atttypmod)
                   || CASE attcollation WHEN 0 THEN '' ELSE ' COLLATE ' || attcollation::regcollation END,
               array_position(key.conkey, attnum) AS place
        FROM pg_attribute JOIN pg_type t ON t.oid = atttypid LEFT JOIN pg_type base ON base.oid = t.typbasetype
        LEFT JOIN pg_constraint key ON key.conrelid = attrelid AND key.contype = 'p' AND NOT key.condeferrable
        WHERE attrelid = ?::oid AND attnum > 0 AND NOT attisdropped AND attgenerated = '' ORDER BY place, attnum""";

    /**
     * A column that is not generated.
     *
     * @param type the internal name of its type, or of the base type of its domain, such as {@code int4}
     * @param cast the SQL that gives a preceding text the column's type and collation
     */
    record Column(int number, String name, String quoted, String type, String cast) {}

    /**
     * Describes the table of a source.
     *
     * @throws PermanentFailure if its changes cannot be captured, or do not fit the source's records
     */
    static CapturedTable of(Connection connection, Capture<?> capture) throws SQLException {
        var found = Sql.rows(connection, TABLE, capture.table());
        if (found.isEmpty()) {
            throw capture.failure(
                    "does not exist. Check the database in the URL, and write the name as in SQL, with its schema");
        }
        var table = found.getFirst();
        var name = table.get(1);
        if (!table.get(4).equals("logical")) {
            throw capture.failure(
                    "is on a server that logs no changes. Run ALTER SYSTEM SET wal_level = logical, and restart the server");
        }
        if (!Sql.isTrue(table.get(2))) {
            throw capture.failure(
                    "is a view, has child tables, or is partitioned, unlogged or foreign. Only the changes of an ordinary table can be captured");
        }
        if (!table.get(5).isEmpty()) {
            throw capture.failure(
                    "has the virtual generated column " + table.get(5)
                            + ", so the server would refuse its updates and deletions if it were captured. Replace the column with a STORED one");
        }

        var columns = new ArrayList<Column>();
        var key = new ArrayList<Column>();
        for (var row : Sql.rows(connection, COLUMNS, table.getFirst())) {
            columns.add(new Column(Integer.parseInt(row.get(0)), row.get(1), row.get(2), row.get(3), row.get(4)));
            if (!row.get(5).isEmpty()) {
                key.add(columns.getLast());
            }
        }
        if (key.isEmpty()) {
            throw capture.failure("needs a primary key that is neither deferrable nor generated");
        }
        var misfit = capture.type().misfit(columns);
        if (misfit.isPresent()) {
            throw capture.failure(misfit.get());
        }
        // This comes last, so that nobody alters a table that is then refused for another reason.
        if (!Sql.isTrue(table.get(3))) {
            throw capture.failure("does not log the old values of its rows. " + identityAdvice(connection, name));
        }
        return new CapturedTable(
                Long.parseLong(table.getFirst()), table.get(6), name, List.copyOf(columns), List.copyOf(key));
    }

    private static String identityAdvice(Connection connection, String name) throws SQLException {
        var partial = Publication.omittingColumnsOf(connection, name);
        return partial.isEmpty()
                ? "Run ALTER TABLE " + name + " REPLICA IDENTITY FULL, with a lock_timeout if the table is in use"
                : "It needs REPLICA IDENTITY FULL, but the server would then refuse its updates and deletions, because the publications "
                        + partial
                        + " have a column list or omit generated columns. Make them publish all columns first";
    }

    /** Returns the columns of the key as a list in SQL. */
    String keyList() {
        return key.stream().map(Column::quoted).collect(Collectors.joining(", "));
    }

    /** Returns SQL for a row value whose parameters are the texts of a key. It compares as the table's keys do. */
    String keyParameters() {
        return key.stream().map(column -> "?" + column.cast()).collect(Collectors.joining(", ", "(", ")"));
    }
}
