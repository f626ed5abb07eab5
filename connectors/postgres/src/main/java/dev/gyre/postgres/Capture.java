package dev.gyre.postgres;

import dev.gyre.stream.api.PermanentFailure;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Properties;

/** The settings of a {@link PostgresSource}, and its connections. */
record Capture<T>(
        String url,
        Map<String, String> properties,
        String table,
        RowType<T> type,
        String slot,
        boolean hasTruncations) {
    /** The seconds after which a server that does not answer counts as unreachable. */
    private static final String TIMEOUT_SECONDS = "60";

    /** Makes the text of values the same in queries and in the log, whatever the server's settings are. */
    private static final String SESSION =
            "SET TimeZone = 'UTC'; SET bytea_output = hex; SET extra_float_digits = 3; SET IntervalStyle = iso_8601;"
                    + " SET statement_timeout = 0; SET idle_in_transaction_session_timeout = 0; SET row_security = off";

    /** Opens a connection for queries. */
    Connection connect() throws SQLException {
        return connect(Map.of("binaryTransfer", "false"));
    }

    /** Opens a connection for a stream of changes. */
    Connection connectForReplication() throws SQLException {
        return connect(Map.of("replication", "database", "preferQueryMode", "simple", "assumeMinServerVersion", "13"));
    }

    private Connection connect(Map<String, String> required) throws SQLException {
        var all = new Properties();
        all.setProperty("ApplicationName", "gyre " + slot);
        all.setProperty("socketTimeout", TIMEOUT_SECONDS);
        all.putAll(properties);
        all.putAll(required);
        var connection = new org.postgresql.Driver().connect(url, all);
        if (connection == null) {
            throw failure("cannot be read, because the JDBC URL is malformed");
        }
        try {
            Sql.run(connection, SESSION);
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    /** Returns a failure that no retry can end. {@code reason} follows the name of the table. */
    PermanentFailure failure(String reason) {
        return new PermanentFailure(toString(), reason);
    }

    PermanentFailure failure(String reason, Throwable cause) {
        return new PermanentFailure(toString(), reason, cause);
    }

    /** Returns the failure for changes that the server no longer has. */
    PermanentFailure loss(String cause) {
        return failure("has lost changes, because " + cause + ". " + startAgain());
    }

    /** Returns the advice for a job that cannot resume. */
    String startAgain() {
        return "To load the table again, empty the job's output, and start it without its state and with a new slot. "
                + removal();
    }

    /** Returns the advice for a slot and a publication that the job no longer needs. Either may be missing. */
    String removal() {
        return "An unused slot retains the server's log. Unless another reader uses this slot or its publication, run"
                + " SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = '" + slot
                + "'; DROP PUBLICATION IF EXISTS " + publication();
    }

    /** Returns the name of the publication, quoted for SQL. */
    String publication() {
        return '"' + slot + '"';
    }

    /** Leaves out the URL and the properties, which may contain a password. */
    @Override
    public String toString() {
        return "table " + table;
    }
}
