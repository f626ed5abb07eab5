package dev.gyre.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** The syntax of an upsert, which differs between databases. */
enum UpsertDialect {
    /** The syntax of PostgreSQL and SQLite. */
    ON_CONFLICT,

    /** The syntax of MySQL and MariaDB, which take the key from the table's definition. */
    ON_DUPLICATE_KEY,

    /** The standard syntax, which is used for all other databases. */
    MERGE;

    /**
     * Returns the upsert statement. All names must already be quoted.
     *
     * @param insert the statement that inserts a row, with the key columns first
     */
    String upsert(String table, List<String> keys, List<String> others, String insert) {
        return switch (this) {
            case ON_CONFLICT -> {
                var action = others.isEmpty()
                        ? "NOTHING"
                        : "UPDATE SET " + list(others, name -> name + " = EXCLUDED." + name);
                yield insert + " ON CONFLICT (" + String.join(", ", keys) + ") DO " + action;
            }
            case ON_DUPLICATE_KEY -> {
                var set = others.isEmpty() ? keys : others;
                yield insert + " ON DUPLICATE KEY UPDATE " + list(set, name -> name + " = VALUES(" + name + ")");
            }
            case MERGE -> merge(table, keys, others);
        };
    }

    private static String merge(String table, List<String> keys, List<String> others) {
        var all = new ArrayList<>(keys);
        all.addAll(others);
        return "MERGE INTO " + table + " AS t USING (VALUES (" + list(all, name -> "?") + ")) AS s ("
                + String.join(", ", all) + ") ON "
                + keys.stream().map(name -> "t." + name + " = s." + name).collect(Collectors.joining(" AND "))
                + (others.isEmpty()
                        ? ""
                        : " WHEN MATCHED THEN UPDATE SET " + list(others, name -> name + " = s." + name))
                + " WHEN NOT MATCHED THEN INSERT (" + String.join(", ", all) + ") VALUES ("
                + list(all, name -> "s." + name) + ")";
    }

    static UpsertDialect of(Connection connection) throws SQLException {
        return switch (Dialect.of(connection)) {
            case POSTGRESQL, SQLITE -> ON_CONFLICT;
            case MYSQL -> ON_DUPLICATE_KEY;
            case OTHER -> MERGE;
        };
    }

    private static String list(List<String> names, UnaryOperator<String> each) {
        return names.stream().map(each).collect(Collectors.joining(", "));
    }
}
