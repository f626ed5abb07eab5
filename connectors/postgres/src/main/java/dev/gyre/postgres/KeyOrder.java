package dev.gyre.postgres;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.postgresql.PGConnection;

/** The order of a primary key, whose values are given as texts. */
record KeyOrder(List<CapturedTable.Column> columns) {
    private static final Set<String> INTEGERS = Set.of("int2", "int4", "int8");

    /** Adds the schemas of the operators of a table's key to the search path, until the transaction ends. */
    private static final String FIND_OPERATORS = """
        SELECT set_config('search_path', concat_ws(', ', nullif(current_setting('search_path'), ''),
                                                   string_agg(opcnamespace::regnamespace::text, ', ')), true)
        FROM pg_index JOIN pg_opclass o ON o.oid = ANY (indclass)
        WHERE indrelid = ?::oid AND indisunique AND opcnamespace <> 'pg_catalog'::regnamespace""";

    /** Returns the columns as a list in SQL. */
    String list() {
        return columns.stream().map(CapturedTable.Column::quoted).collect(Collectors.joining(", "));
    }

    /** Returns a condition for the rows after {@code key}, which is valid in the current transaction of {@code connection}. */
    String after(Connection connection, long table, List<String> key) throws SQLException {
        // Otherwise the type of an extension, such as citext, may be compared as text, unlike in its index.
        Sql.value(connection, FIND_OPERATORS, String.valueOf(table));
        return "ROW(" + list() + ") > " + row(connection, key);
    }

    /** Returns whether {@code key} follows {@code other}. For most types and collations, only the server knows that. */
    boolean isAfter(Connection control, List<String> key, List<String> other) throws SQLException {
        for (int i = 0; i < key.size(); i++) {
            if (key.get(i).equals(other.get(i))) {
                continue;
            }
            var type = columns.get(i).type();
            if (INTEGERS.contains(type)) {
                return Long.parseLong(key.get(i)) > Long.parseLong(other.get(i));
            }
            return type.equals("uuid")
                    ? key.get(i).compareTo(other.get(i)) > 0
                    : Sql.isTrue(Sql.value(
                            control, "SELECT record_gt(" + row(control, key) + ", " + row(control, other) + ")"));
        }
        return false;
    }

    /** Returns a key as a literal, because {@code COPY} takes no parameters. */
    private String row(Connection connection, List<String> key) throws SQLException {
        var values = new ArrayList<String>();
        for (int i = 0; i < key.size(); i++) {
            values.add("'" + connection.unwrap(PGConnection.class).escapeLiteral(key.get(i)) + "'"
                    + columns.get(i).cast());
        }
        return "ROW(" + String.join(", ", values) + ")";
    }
}
