package dev.gyre.postgres;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** Statements and small queries, whose values are all text. */
final class Sql {
    static final String INSUFFICIENT_PRIVILEGE = "42501";
    static final String QUERY_CANCELED = "57014";
    static final String NOT_IN_PREREQUISITE_STATE = "55000";
    static final String CANNOT_CONNECT_NOW = "57P03";

    static final String BEGIN_SNAPSHOT = "BEGIN ISOLATION LEVEL REPEATABLE READ, READ ONLY";

    /** The beginnings of the SQLSTATEs that no retry ends: unsupported, data, login, database, syntax or rights, configuration. */
    private static final List<String> PERMANENT_STATES =
            List.of("0A", "22", "28", "3D", "42", NOT_IN_PREREQUISITE_STATE);

    private Sql() {}

    static boolean isPermanent(SQLException e) {
        return PERMANENT_STATES.stream().anyMatch(Objects.requireNonNullElse(e.getSQLState(), "")::startsWith);
    }

    static void run(Connection connection, String sql) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Returns the rows of a query, with an empty string for a null. */
    static List<List<String>> rows(Connection connection, String query, String... parameters) throws SQLException {
        try (var statement = prepare(connection, query, List.of(parameters));
                var result = statement.executeQuery()) {
            var rows = new ArrayList<List<String>>();
            while (result.next()) {
                var row = new ArrayList<String>();
                for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                    row.add(Objects.requireNonNullElse(result.getString(i), ""));
                }
                rows.add(row);
            }
            return rows;
        }
    }

    /** Returns the first value of a query that has a row. */
    static String value(Connection connection, String query, String... parameters) throws SQLException {
        return rows(connection, query, parameters).getFirst().getFirst();
    }

    static long number(Connection connection, String query, String... parameters) throws SQLException {
        return Long.parseLong(value(connection, query, parameters));
    }

    /** Returns the text of an array, for a parameter. */
    static String array(List<?> elements) {
        return elements.stream()
                .map(element -> '"' + element.toString().replace("\\", "\\\\").replace("\"", "\\\"") + '"')
                .collect(Collectors.joining(",", "{", "}"));
    }

    static boolean isTrue(String value) {
        return value.equals("t");
    }

    /** Returns a statement with its parameters, which the caller must close. */
    private static PreparedStatement prepare(Connection connection, String query, List<String> parameters)
            throws SQLException {
        var statement = connection.prepareStatement(query);
        for (int i = 0; i < parameters.size(); i++) {
            statement.setString(i + 1, parameters.get(i));
        }
        return statement;
    }
}
