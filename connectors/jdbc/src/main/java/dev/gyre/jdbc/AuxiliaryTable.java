package dev.gyre.jdbc;

import dev.gyre.stream.api.PermanentFailure;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * A table that a sink creates for its own use.
 *
 * @param purpose what the table is needed for, in messages
 * @param columns the column definitions of its {@code CREATE TABLE}, in parentheses
 * @param privileges the privileges that the sink needs on it, as a {@code GRANT} lists them
 * @param probes statements that change nothing, but need the table's columns and those privileges
 */
record AuxiliaryTable(TableName name, String purpose, String columns, String privileges, List<String> probes) {
    /**
     * Creates the table if it does not exist, and checks that it can be used. Ends the current transaction.
     *
     * @return whether the table was there already
     * @throws PermanentFailure if it cannot be used; the message contains all statements to run
     */
    boolean require(Connection connection) throws SQLException {
        boolean existed = attempt(connection, probes).isEmpty();
        if (!existed) {
            create(connection);
        }
        RowWriter.requireTransactions(connection, name);
        connection.commit();
        return existed;
    }

    private void create(Connection connection) throws SQLException {
        var create = "CREATE TABLE " + name.quoted(connection) + " " + columns;
        var notCreated = attempt(connection, List.of(create));
        var unusable = attempt(connection, probes); // another worker may have created it
        if (unusable.isEmpty()) {
            return;
        }
        var grant = "GRANT " + privileges + " ON " + name.quoted(connection) + " TO " + user(connection);
        var needed = "is needed for " + purpose + ", but cannot be ";
        if (notCreated.isPresent() && RowWriter.isMissing(unusable.get()) && !isColumnMissing(connection)) {
            throw new PermanentFailure(
                    name.toString(),
                    needed + "created (" + notCreated.get().getMessage() + "). Run this as a user with the permission: "
                            + create + "; " + grant,
                    notCreated.get());
        }
        throw new PermanentFailure(
                name.toString(),
                needed + "used (" + unusable.get().getMessage() + "). It must have the columns " + columns
                        + ", and its owner must run: " + grant,
                unusable.get());
    }

    /** Returns whether the table exists, given that a probe has missed either the table or a column. */
    private boolean isColumnMissing(Connection connection) throws SQLException {
        return attempt(connection, List.of("SELECT 1 FROM " + name.quoted(connection) + " WHERE 1 = 0"))
                .isEmpty();
    }

    private static String user(Connection connection) throws SQLException {
        var user = String.valueOf(connection.getMetaData().getUserName());
        return Dialect.of(connection) == Dialect.POSTGRESQL ? TableName.quoted(connection, user) : user;
    }

    /** Runs statements in a transaction, and returns the error if a retry could not cure it. */
    private static Optional<SQLException> attempt(Connection connection, List<String> statements) throws SQLException {
        try (var statement = connection.createStatement()) {
            for (var sql : statements) {
                statement.execute(sql);
            }
        } catch (SQLException e) {
            if (DatabaseException.isTransient(e)) {
                throw e;
            }
            connection.rollback();
            return Optional.of(e);
        }
        connection.commit();
        return Optional.empty();
    }
}
