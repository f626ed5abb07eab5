package dev.gyre.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The labels of the columns of a layout that have one of PostgreSQL's enum types. Java's constants are usually in upper case and
 * the labels in lower case, and PostgreSQL, unlike MySQL, accepts only the exact text.
 */
record EnumLabels(Map<Integer, List<String>> byColumn) {
    private static final String LABELS = """
        SELECT attname, enumlabel FROM pg_attribute JOIN pg_type t ON t.oid = atttypid
        JOIN pg_enum ON enumtypid IN (t.oid, t.typelem, t.typbasetype) WHERE attrelid = to_regclass(?)""";

    static EnumLabels of(Connection connection, RowLayout layout) throws SQLException {
        var byColumn = new TreeMap<Integer, List<String>>();
        if (layout.statement().isEmpty() && Dialect.of(connection) == Dialect.POSTGRESQL) {
            try (var select = connection.prepareStatement(LABELS)) {
                select.setString(1, layout.table().quoted(connection));
                try (var labels = select.executeQuery()) {
                    while (labels.next()) {
                        int column = layout.columns().indexOf(labels.getString(1));
                        if (column >= 0) {
                            byColumn.computeIfAbsent(column, first -> new ArrayList<>())
                                    .add(labels.getString(2));
                        }
                    }
                }
            }
        }
        return new EnumLabels(byColumn);
    }

    /** Returns the values of a row, in which each text that matches just one label but for its letter case is that label. */
    List<@Nullable Object> respell(List<@Nullable Object> values) {
        if (byColumn.isEmpty()) {
            return values;
        }
        var result = new ArrayList<@Nullable Object>(values);
        byColumn.forEach((column, labels) -> {
            if (column < values.size()) { // a deletion has only its key
                result.set(column, respell(values.get(column), labels));
            }
        });
        return result;
    }

    private static @Nullable Object respell(@Nullable Object value, List<String> labels) {
        if (value instanceof List<?> elements) {
            var result = new ArrayList<@Nullable Object>();
            elements.forEach(element -> result.add(respell(element, labels)));
            return result;
        }
        var matching = labels.stream()
                .filter(label -> value instanceof String text && text.equalsIgnoreCase(label))
                .toList();
        return matching.size() == 1 ? matching.getFirst() : value;
    }
}
