package dev.gyre.jdbc;

import dev.gyre.stream.api.PermanentFailure;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts records into rows, and writes them to a table.
 *
 * @param keys the key columns of upserts, or none for appends
 * @param statement the user's statement with one parameter per column, or empty to generate one
 */
record TableRowWriter<T>(TableName table, List<Column<T>> keys, List<Column<T>> others, Optional<String> statement) {
    /** The size of a JDBC batch. Larger ones are no faster, and the driver holds a second copy of each row. */
    private static final int BATCH = 1_000;

    /** A column, and the function that computes its value from a record. */
    record Column<T>(String name, Function<? super T, ? extends @Nullable Object> value) {}

    TableRowWriter {
        keys = List.copyOf(keys);
        others = List.copyOf(others);
        var names = Stream.concat(keys.stream(), others.stream()).map(Column::name);
        var twice = names.collect(Collectors.groupingBy(findRejectedRow -> findRejectedRow, Collectors.counting()));
        if (twice.containsValue(2L)) {
            throw new IllegalArgumentException(table + " has a column that was added twice: " + twice);
        }
    }

    private List<Column<T>> columns() {
        return Stream.concat(keys.stream(), others.stream()).toList();
    }

    /** Returns the names of the columns, in the order of a row's values. */
    List<String> columnNames() {
        return columns().stream().map(Column::name).toList();
    }

    /**
     * Returns the row for a record.
     *
     * @throws IllegalArgumentException if a value has an unsupported type, or a key column is null
     */
    List<@Nullable Object> row(T value) {
        var row = new ArrayList<@Nullable Object>(keys.size() + others.size());
        for (var column : keys) {
            var part = ColumnValues.of(column.name(), column.value().apply(value));
            if (part == null) {
                throw new IllegalArgumentException(
                        "column \"" + column.name() + "\" of " + table + " is part of the key, but its value is null");
            }
            row.add(part);
        }
        for (var column : others) {
            row.add(ColumnValues.of(column.name(), column.value().apply(value)));
        }
        return row;
    }

    /** Returns a value that is equal for rows with the same key. */
    List<Object> key(List<@Nullable Object> row) {
        var key = new ArrayList<Object>(keys.size());
        for (var part : row.subList(0, keys.size())) {
            key.add(part instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : String.valueOf(part));
        }
        return key;
    }

    private String sql(Connection connection) throws SQLException {
        if (statement.isPresent()) {
            return statement.get();
        }
        var name = table.quoted(connection);
        var all = new ArrayList<String>();
        for (var column : columns()) {
            all.add(TableName.quoted(connection, column.name()));
        }
        var keyNames = all.subList(0, keys.size());
        var otherNames = all.subList(keys.size(), all.size());
        var insert = "INSERT INTO " + name + " (" + String.join(", ", all) + ") VALUES ("
                + String.join(", ", Collections.nCopies(all.size(), "?")) + ")";
        return keys.isEmpty() ? insert : UpsertDialect.of(connection).upsert(name, keyNames, otherNames, insert);
    }

    /** Checks that the table and columns exist, as far as preparing the statement reveals that. */
    void check(Connection connection) throws SQLException {
        try (var prepared = connection.prepareStatement(sql(connection))) {
            int parameters = prepared.getParameterMetaData().getParameterCount();
            if (parameters != columns().size()) {
                throw new PermanentFailure(
                        table.toString(),
                        "has " + columns().size() + " columns to write, but the statement has " + parameters
                                + " parameters. It needs one ? per column, in order");
            }
        }
    }

    /**
     * Writes rows in order.
     *
     * @throws PermanentFailure if the database rejects a row; the message shows the row
     */
    void write(Connection connection, Iterable<List<@Nullable Object>> rows) throws SQLException {
        boolean hasUuids = UpsertDialect.hasUuids(connection);
        try (var prepared = connection.prepareStatement(sql(connection))) {
            int waiting = 0;
            for (var row : rows) {
                bind(prepared, row, hasUuids);
                prepared.addBatch();
                if (++waiting == BATCH) {
                    prepared.executeBatch();
                    waiting = 0;
                }
            }
            if (waiting > 0) {
                prepared.executeBatch();
            }
        } catch (SQLException e) {
            if (DatabaseException.isCausedByRow(e)) {
                connection.rollback();
                findRejectedRow(connection, rows, hasUuids);
            }
            throw e;
        }
    }

    /**
     * Finds the rejected row by writing the rows singly, because drivers do not identify it in a batch. The caller
     * rolls the transaction back.
     */
    private void findRejectedRow(Connection connection, Iterable<List<@Nullable Object>> rows, boolean hasUuids)
            throws SQLException {
        try (var prepared = connection.prepareStatement(sql(connection))) {
            for (var row : rows) {
                try {
                    bind(prepared, row, hasUuids);
                    prepared.executeUpdate();
                } catch (SQLException e) {
                    if (DatabaseException.isCausedByRow(e)) {
                        throw new PermanentFailure(
                                table.toString(), "refuses the row " + describe(row) + ": " + e.getMessage(), e);
                    }
                    throw e;
                }
            }
        }
    }

    private static void bind(PreparedStatement prepared, List<@Nullable Object> row, boolean hasUuids)
            throws SQLException {
        for (int i = 0; i < row.size(); i++) {
            ColumnValues.bind(prepared, i + 1, row.get(i), hasUuids);
        }
    }

    private String describe(List<@Nullable Object> row) {
        var columns = columns();
        var text = new ArrayList<String>();
        for (int i = 0; i < row.size(); i++) {
            text.add(columns.get(i).name() + " = " + ColumnValues.describe(row.get(i)));
        }
        return String.join(", ", text);
    }
}
