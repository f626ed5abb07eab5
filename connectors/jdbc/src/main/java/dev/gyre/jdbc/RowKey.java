package dev.gyre.jdbc;

import dev.gyre.jdbc.Select.Condition;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The key of a row, which orders the rows that have the same value in the incrementing column.
 *
 * @param values a {@code Long}, a {@code BigDecimal} or a {@code String} for each column
 */
record RowKey(List<String> columns, List<Object> values) {
    /** Returns the columns of a relation's primary key, or none if it has no such key. */
    static List<String> primaryKey(Connection connection, Relation relation) throws SQLException {
        if (!(relation instanceof TableName table)) {
            return List.of();
        }
        var catalog = connection.getCatalog();
        var schema = table.schema().orElse(null);
        if (Dialect.of(connection) == Dialect.MYSQL && schema != null) {
            catalog = schema; // its drivers call a database a catalog
        } else if (schema == null) {
            schema = connection.getSchema();
        }
        var columns = new TreeMap<Integer, String>();
        try (var row = connection.getMetaData().getPrimaryKeys(catalog, schema, table.name())) {
            while (row.next()) {
                columns.put(row.getInt("KEY_SEQ"), row.getString("COLUMN_NAME"));
            }
        }
        return List.copyOf(columns.values());
    }

    /** Returns whether the values of all these columns can be stored in a position, and compared with it. */
    static boolean supports(Connection connection, Relation relation, List<String> columns) throws SQLException {
        var dialect = Dialect.of(connection);
        return new Select(connection, Select.columns(connection, columns), relation)
                .where(Condition.NEVER)
                .run(1, none -> {
                    for (int index = 1; index <= columns.size(); index++) {
                        if (!supports(none.getMetaData(), index, dialect)) {
                            return false;
                        }
                    }
                    return true;
                });
    }

    private static boolean supports(ResultSetMetaData columns, int index, Dialect dialect) throws SQLException {
        return switch (columns.getColumnType(index)) {
            case Types.TINYINT, Types.SMALLINT, Types.INTEGER, Types.BIGINT, Types.NUMERIC, Types.DECIMAL -> true;
            case Types.VARCHAR, Types.NVARCHAR -> true;
            // MySQL reports an ENUM as CHAR, sorts it by its number, and compares it by its text.
            case Types.CHAR, Types.NCHAR -> dialect != Dialect.MYSQL;
            default -> columns.getColumnTypeName(index).equalsIgnoreCase("uuid");
        };
    }

    /** Reads a key without nulls from the columns of a result that begin at {@code firstIndex}. */
    static RowKey read(ResultSet row, int firstIndex, List<String> columns) throws SQLException {
        var types = row.getMetaData();
        var values = new ArrayList<Object>(columns.size());
        for (int index = firstIndex; index < firstIndex + columns.size(); index++) {
            values.add(
                    switch (types.getColumnType(index)) {
                        case Types.TINYINT, Types.SMALLINT, Types.INTEGER, Types.BIGINT -> row.getLong(index);
                        case Types.NUMERIC, Types.DECIMAL -> row.getBigDecimal(index);
                        default -> row.getString(index);
                    });
        }
        return new RowKey(columns, values);
    }

    /** Returns the condition that a row's key is greater than this one. */
    Condition following(Connection connection) throws SQLException {
        int last = columns.size() - 1;
        var condition = compare(connection, last, ">");
        for (int i = last - 1; i >= 0; i--) {
            // In this form, the first column bounds the scan of an index.
            condition =
                    compare(connection, i, ">=").and(compare(connection, i, ">").or(condition));
        }
        return condition;
    }

    private Condition compare(Connection connection, int column, String operator) throws SQLException {
        var value = values.get(column);
        boolean isUntyped = value instanceof String && Dialect.of(connection) == Dialect.POSTGRESQL;
        return Condition.of(
                Select.column(connection, columns.get(column)) + " " + operator + " ?", (statement, index) -> {
                    if (isUntyped) {
                        statement.setObject(index, value, Types.OTHER); // takes the column's type, such as uuid
                    } else {
                        statement.setObject(index, value);
                    }
                });
    }
}
