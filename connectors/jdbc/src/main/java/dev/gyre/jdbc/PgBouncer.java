package dev.gyre.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Adapts PostgreSQL's driver to a server-side pooler such as PgBouncer.
 *
 * <p>The driver prepares frequent statements under the names S_1, S_2 and so on. In transaction mode a pooler runs each
 * transaction in any of its sessions, where such a name may be missing, or may denote the statement of another client.
 * The latter need not cause an error, so the names must be avoided from the start. The driver's interface is called by
 * reflection, because the connector does not depend on it.
 */
final class PgBouncer {
    private static final String DRIVER_INTERFACE = "org.postgresql.PGConnection";

    private PgBouncer() {}

    /**
     * Returns whether a connection leads to a pooler, which announces a process ID of its own instead of the session's.
     * Returns false if the driver's connection is hidden by a wrapper.
     */
    static boolean isBehind(Connection connection) throws SQLException {
        var driver = driverInterface(connection);
        if (driver.isEmpty()) {
            return false;
        }
        try (var statement = connection.createStatement();
                var row = statement.executeQuery("SELECT pg_backend_pid()")) {
            var announced = driver.get().getMethod("getBackendPID").invoke(connection.unwrap(driver.get()));
            return row.next() && !announced.equals(row.getInt(1));
        } catch (ReflectiveOperationException e) {
            throw unusable(e);
        }
    }

    /** Has the effect of {@code prepareThreshold=0} in the URL. */
    static void avoidNamedStatements(Connection connection) throws SQLException {
        var driver = driverInterface(connection);
        if (driver.isPresent()) {
            try {
                driver.get().getMethod("setPrepareThreshold", int.class).invoke(connection.unwrap(driver.get()), 0);
            } catch (ReflectiveOperationException e) {
                throw unusable(e);
            }
        }
    }

    private static Optional<Class<?>> driverInterface(Connection connection) throws SQLException {
        if (Dialect.of(connection) != Dialect.POSTGRESQL || !connection.isWrapperFor(Connection.class)) {
            return Optional.empty();
        }
        try {
            var loader = connection.unwrap(Connection.class).getClass().getClassLoader();
            Class<?> type = Class.forName(DRIVER_INTERFACE, false, loader);
            return connection.isWrapperFor(type) ? Optional.of(type) : Optional.empty();
        } catch (ClassNotFoundException e) {
            return Optional.empty(); // another driver
        }
    }

    private static SQLException unusable(ReflectiveOperationException e) {
        return new SQLException("cannot call " + DRIVER_INTERFACE + ": use version 42 or later of the driver", e);
    }
}
