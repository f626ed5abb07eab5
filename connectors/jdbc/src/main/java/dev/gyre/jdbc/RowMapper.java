package dev.gyre.jdbc;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Converts records into rows.
 *
 * @param functions compute the values of the layout's columns, in order
 * @param isDeletion tests whether a record deletes the row of its key
 */
record RowMapper<T>(
        RowLayout layout,
        List<Function<? super T, ? extends @Nullable Object>> functions,
        Optional<Predicate<? super T>> isDeletion) {
    /** Returns a mapper without columns. */
    static <T> RowMapper<T> of(TableName table) {
        return new RowMapper<>(new RowLayout(table, List.of(), 0, Optional.empty()), List.of(), Optional.empty());
    }

    RowMapper<T> withColumn(String name, Function<? super T, ? extends @Nullable Object> value, boolean isKey) {
        int index = isKey ? layout.keys() : functions.size();
        var names = new ArrayList<>(layout.columns());
        var values = new ArrayList<Function<? super T, ? extends @Nullable Object>>(functions);
        names.add(index, name);
        values.add(index, value);
        int keys = layout.keys() + (isKey ? 1 : 0);
        return new RowMapper<>(new RowLayout(layout.table(), names, keys, layout.statement()), values, isDeletion);
    }

    RowMapper<T> withTable(TableName table) {
        return new RowMapper<>(
                new RowLayout(table, layout.columns(), layout.keys(), layout.statement()), functions, isDeletion);
    }

    RowMapper<T> withStatement(String sql) {
        return new RowMapper<>(
                new RowLayout(layout.table(), layout.columns(), layout.keys(), Optional.of(sql)),
                functions,
                isDeletion);
    }

    RowMapper<T> withDeletions(Predicate<? super T> predicate) {
        return new RowMapper<>(layout, functions, Optional.of(predicate));
    }

    /**
     * Returns the row for a record.
     *
     * @throws IllegalArgumentException if a value has an unsupported type, or a key column is null
     */
    Row row(T record) {
        boolean deletes = isDeletion.isPresent() && isDeletion.get().test(record);
        int size = deletes ? layout.keys() : functions.size();
        var values = new ArrayList<@Nullable Object>(size);
        for (int i = 0; i < size; i++) {
            var column = layout.columns().get(i);
            var value = ColumnValues.of(column, functions.get(i).apply(record));
            if (value == null && i < layout.keys()) {
                throw new IllegalArgumentException("column \"" + column + "\" of " + layout.table()
                        + " is part of the key, but its value is null");
            }
            values.add(value);
        }
        return new Row(layout, values, deletes);
    }
}
