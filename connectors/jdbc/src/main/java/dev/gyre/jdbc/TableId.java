package dev.gyre.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.OptionalLong;

/** Looks up the number that distinguishes a table from an earlier one of the same name. Only PostgreSQL has one. */
final class TableId {
    private TableId() {}

    /** Returns the OID of a table. Views have none here, because they are routinely created again. */
    static OptionalLong of(Connection connection, Relation relation) throws SQLException {
        if (!(relation instanceof TableName table) || Dialect.of(connection) != Dialect.POSTGRESQL) {
            return OptionalLong.empty();
        }
        var sql = "SELECT c.oid FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace"
                + " WHERE c.relkind IN ('r', 'p') AND c.relname = ? AND "
                + (table.schema().isPresent() ? "n.nspname = ?" : "pg_catalog.pg_table_is_visible(c.oid)");
        try (var statement = connection.prepareStatement(sql)) {
            statement.setString(1, table.name());
            if (table.schema().isPresent()) {
                statement.setString(2, table.schema().get());
            }
            try (var row = statement.executeQuery()) {
                return row.next() ? OptionalLong.of(row.getLong(1)) : OptionalLong.empty();
            }
        }
    }
}
