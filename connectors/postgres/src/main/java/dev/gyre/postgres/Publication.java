package dev.gyre.postgres;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * The publication of a source, which has the name of its slot.
 *
 * <p>The server refuses every update and deletion in a published table unless the table has a replica identity, and each
 * publication includes all columns of that identity. With {@code REPLICA IDENTITY FULL}, this rules out column lists. From
 * version 18 on, it also rules out virtual generated columns, and stored ones unless the publication opts in (see {@code
 * pub_contains_invalid_column} in the server's source). The server checks none of this when the publication or the table is
 * defined, so the source does.
 *
 * <p>Some columns of the catalog are read as JSON, because older servers do not have them.
 */
record Publication(Connection control, Capture<?> capture) {
    /** The first version of the server that requires generated columns to be published. */
    private static final int GENERATED_COLUMNS_VERSION = 18;

    private static final String STORED_COLUMNS = "(publish_generated_columns = stored)";

    private static final String IS_UNFILTERED = """
        pubinsert AND pubupdate AND pubdelete AND pubtruncate
            AND to_jsonb(r) ->> 'prqual' IS NULL AND to_jsonb(r) ->> 'prattrs' IS NULL""";

    /** The publications {@code p} that include the table {@code c}, with its entries {@code r} if they name it. */
    private static final String OF_TABLE = """
         FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
         JOIN pg_publication_tables t ON t.schemaname = n.nspname AND t.tablename = c.relname
         JOIN pg_publication p ON p.pubname = t.pubname
         LEFT JOIN pg_publication_rel r ON r.prpubid = p.oid AND r.prrelid = c.oid
         WHERE c.oid = to_regclass(?)
        """;

    private static final String ORIGIN =
            "SELECT (SELECT system_identifier FROM pg_control_system()), coalesce(r.oid, p.oid)" + OF_TABLE
                    + "AND p.pubname = ? AND " + IS_UNFILTERED;

    private static final String STATE = "SELECT " + IS_UNFILTERED + """
             AND r.oid IS NOT NULL AND (SELECT count(*) FROM pg_publication_tables WHERE pubname = p.pubname) = 1,
        pg_has_role(pubowner, 'USAGE'),
        to_jsonb(p) ->> 'pubgencols' = 'n',
        relreplident = 'f' AND EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid AND attgenerated = 's'),
        CASE WHEN relreplident <> 'f' THEN
                 CASE WHEN pg_get_replica_identity_index(c.oid) IS NULL THEN 'the table has no replica identity' END
             WHEN to_jsonb(r) ->> 'prattrs' IS NOT NULL THEN 'it has a column list'
             ELSE (SELECT 'it cannot publish the virtual generated column ' || min(attname::text)
                   FROM pg_attribute WHERE attrelid = c.oid AND attgenerated = 'v') END
        """ + OF_TABLE
            + "AND p.pubname = ? AND (pubupdate OR pubdelete) AND relkind = 'r'";

    private static final String PARTIAL = "SELECT p.pubname" + OF_TABLE + """
        AND (pubupdate OR pubdelete)
        AND (to_jsonb(r) ->> 'prattrs' IS NOT NULL
             OR to_jsonb(p) ->> 'pubgencols' = 'n'
                AND EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid AND attgenerated = 's'))
        ORDER BY 1""";

    boolean exists() throws SQLException {
        return !Sql.rows(control, "SELECT FROM pg_publication WHERE pubname = ?", capture.slot())
                .isEmpty();
    }

    /** Creates the publication. It includes stored generated columns even if there are none, because one may be added. */
    void create(CapturedTable table) throws SQLException {
        var statement = "CREATE PUBLICATION " + capture.publication() + " FOR TABLE ONLY " + table.name();
        if (control.getMetaData().getDatabaseMajorVersion() >= GENERATED_COLUMNS_VERSION) {
            statement += " WITH " + STORED_COLUMNS;
        }
        try {
            Sql.run(control, statement);
        } catch (SQLException e) {
            if (Sql.INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
                throw capture.failure("needs a publication, which this user may not create. Run " + statement, e);
            }
            throw e;
        }
    }

    void drop() throws SQLException {
        Sql.run(control, "DROP PUBLICATION IF EXISTS " + capture.publication());
    }

    /**
     * Ensures that the publication does not make the server refuse updates of the table. It is repaired if possible, and
     * otherwise dropped. One with other tables or with filters may have other readers, and is never changed.
     *
     * @throws PermanentFailure if the publication was dropped, or still makes the server refuse updates
     */
    void keepTableWritable() throws SQLException {
        var found = Sql.rows(control, STATE, capture.table(), capture.slot());
        if (found.isEmpty()) {
            return;
        }
        var row = found.getFirst();
        boolean isDedicated = Sql.isTrue(row.get(0));
        boolean mayChange = isDedicated && Sql.isTrue(row.get(1));
        boolean omitsStoredColumns = Sql.isTrue(row.get(2));
        boolean needsStoredColumns = Sql.isTrue(row.get(3));
        var conflict = row.get(4);

        if (!conflict.isEmpty()) {
            if (mayChange) {
                drop();
                throw capture.failure("could not be updated while it was in the publication " + capture.slot()
                        + ", because " + conflict + ". The source has dropped the publication. Correct the table. "
                        + capture.startAgain());
            }
            throw blocked(
                    conflict,
                    "Correct that, or "
                            + (isDedicated
                                    ? "run DROP PUBLICATION " + capture.publication()
                                    : "take the table out of the publication"));
        }
        var repair = "ALTER PUBLICATION " + capture.publication() + " SET " + STORED_COLUMNS;
        if (omitsStoredColumns && mayChange) {
            Sql.run(control, repair);
        } else if (omitsStoredColumns && needsStoredColumns) {
            throw blocked("it omits generated columns", "Run " + repair);
        }
    }

    private RuntimeException blocked(String cause, String remedy) {
        return capture.failure("cannot be updated by anyone while it is in the publication " + capture.slot()
                + ", because " + cause + ". " + remedy);
    }

    /** Returns the names of all publications under which {@code REPLICA IDENTITY FULL} would prevent updates of a table. */
    static List<String> omittingColumnsOf(Connection control, String table) throws SQLException {
        return Sql.rows(control, PARTIAL, table).stream().map(List::getFirst).toList();
    }

    /** Returns whether another publication includes the table. */
    boolean sharesTable() throws SQLException {
        return !Sql.rows(control, "SELECT" + OF_TABLE + "AND p.pubname <> ?", capture.table(), capture.slot())
                .isEmpty();
    }

    /**
     * Returns a text that stays the same as long as the slot's changes continue those that were read before. It names the server,
     * the table, its key, and the table's entry in the publication, which is new if the table was taken out for a time.
     */
    String origin(CapturedTable table) throws SQLException {
        var found = Sql.rows(control, ORIGIN, table.name(), capture.slot());
        if (found.isEmpty()) {
            throw capture.failure("needs the publication " + capture.slot()
                    + ", with all its rows, columns and kinds of change, but that "
                    + (exists()
                            ? "publishes less, or was made for another table than the one that has this name now"
                            : "has been dropped")
                    + ". " + capture.startAgain());
        }
        return "server " + found.getFirst().get(0) + ", table " + table.oid() + ", key "
                + table.key().stream().map(CapturedTable.Column::number).toList() + ", publication "
                + found.getFirst().get(1);
    }
}
