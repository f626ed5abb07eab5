package dev.gyre.postgres;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationStream;

/** The replication slot and the publication of a source, which have the same name. */
record Slot(Connection control, Capture<?> capture) {
    /** The SQLSTATE of a slot that cannot be used yet. */
    private static final String IN_USE = "55006";

    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    private static final String SLOT = """
        SELECT plugin = 'pgoutput' AND database = current_database(), wal_status = 'lost',
               confirmed_flush_lsn - '0/0', pg_current_wal_flush_lsn() - '0/0'
        FROM pg_replication_slots WHERE slot_name = ?""";

    /** Row filters and column lists are read as JSON, because servers before version 15 do not have them. */
    private static final String PUBLICATION = """
        SELECT pubinsert AND pubupdate AND pubdelete AND pubtruncate
                   AND to_jsonb(r) ->> 'prqual' IS NULL AND to_jsonb(r) ->> 'prattrs' IS NULL
                   AND EXISTS (SELECT FROM pg_publication_tables t
                               WHERE t.pubname = p.pubname AND format('%I.%I', schemaname, tablename) = ?),
               coalesce(r.oid, p.oid), (SELECT system_identifier FROM pg_control_system())
        FROM pg_publication p LEFT JOIN pg_publication_rel r ON r.prpubid = p.oid AND r.prrelid = ?::oid
        WHERE p.pubname = ?""";

    /**
     * Two positions in the server's log.
     *
     * @param confirmed where the slot begins
     * @param end where the log ends
     */
    record Range(long confirmed, long end) {}

    /** Returns whether the server has the slot. */
    boolean exists() throws SQLException {
        return !Sql.rows(control, SLOT, capture.slot()).isEmpty();
    }

    /** Creates the publication and the slot unless they exist. This waits for the open transactions that have written. */
    void create(CapturedTable table) throws SQLException {
        if (publication(table).isEmpty()) {
            var statement = "CREATE PUBLICATION \"" + capture.slot() + "\" FOR TABLE ONLY " + table.name();
            try {
                Sql.run(control, statement);
            } catch (SQLException e) {
                if (INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
                    throw capture.failure("needs a publication, which this user may not create. Run " + statement, e);
                }
                throw e;
            }
        }
        if (!exists()) {
            Sql.value(control, "SELECT pg_create_logical_replication_slot(?, 'pgoutput')", capture.slot());
        }
    }

    private List<List<String>> publication(CapturedTable table) throws SQLException {
        return Sql.rows(control, PUBLICATION, table.name(), String.valueOf(table.oid()), capture.slot());
    }

    /**
     * Returns a text that stays the same as long as the slot's changes continue those that were read before. It names the server,
     * the table, its key, and the table's entry in the publication, which is new if the table was taken out for a time.
     */
    String origin(CapturedTable table) throws SQLException {
        var found = publication(table);
        if (found.isEmpty() || !Sql.isTrue(found.getFirst().get(0))) {
            throw capture.failure("needs the publication " + capture.slot()
                    + ", with all its rows, columns and kinds of change, but that "
                    + (found.isEmpty()
                            ? "has been dropped"
                            : "publishes less, or was made for another table than the one that has this name now")
                    + ". " + Capture.START_AGAIN);
        }
        return "server " + found.getFirst().get(2) + ", table " + table.oid() + ", key "
                + table.key().stream().map(CapturedTable.Column::number).toList() + ", publication "
                + found.getFirst().get(1);
    }

    /**
     * Returns what the slot can deliver.
     *
     * @throws PermanentFailure if the slot is gone
     */
    Range range() throws SQLException {
        var found = Sql.rows(control, SLOT, capture.slot());
        var slot = "the replication slot " + capture.slot();
        if (found.isEmpty()) {
            throw capture.loss(slot + " no longer exists, as after a failover or the restore of a backup");
        }
        var row = found.getFirst();
        if (!Sql.isTrue(row.get(0))) {
            throw capture.failure(
                    "cannot use " + slot + ", which belongs to another database or plugin. Choose another name");
        }
        if (Sql.isTrue(row.get(1))) {
            throw capture.loss("the server has invalidated " + slot
                    + ", which needed more log than max_slot_wal_keep_size allows");
        }
        if (row.get(2).isEmpty()) {
            throw new SQLException(slot + " is being created, which waits for all open transactions", IN_USE);
        }
        return new Range(Long.parseLong(row.get(2)), Long.parseLong(row.get(3)));
    }

    /** Returns what the slot can deliver, and fails unless that continues at {@code position}. */
    Range rangeFrom(Position position) throws SQLException {
        var range = range();
        if (range.confirmed() > position.lsn()) {
            throw capture.loss(
                    "the replication slot " + capture.slot()
                            + " is past the job's position: another job has used it, it was created again, or the job has started from an old savepoint");
        }
        if (range.end() < position.lsn()) {
            throw capture.loss("the server's log ends before the job's position, as after the restore of a backup");
        }
        return range;
    }

    /** Opens a stream of the transactions that commit from {@code lsn} on. The caller must confirm positions. */
    PGReplicationStream stream(Connection replication, long lsn) throws SQLException {
        var builder = replication
                .unwrap(PGConnection.class)
                .getReplicationAPI()
                .replicationStream()
                .logical()
                .withSlotName(capture.slot())
                .withStartPosition(LogSequenceNumber.valueOf(lsn))
                .withSlotOption("proto_version", 1)
                .withSlotOption("publication_names", capture.slot())
                .withAutomaticFlush(false);
        return (capture.hasTruncations() ? builder.withSlotOption("messages", true) : builder).start();
    }
}
