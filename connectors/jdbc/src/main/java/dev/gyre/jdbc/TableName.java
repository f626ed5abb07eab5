package dev.gyre.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * The literal name of a table or view. No character in it has a special meaning.
 *
 * @param schema the schema, or empty for the connection's default
 */
record TableName(Optional<String> schema, String name) implements Relation {
    TableName {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the name of a table must not be empty");
        }
    }

    /** Returns the name of another table in the same schema. */
    TableName beside(String other) {
        return new TableName(schema, other);
    }

    @Override
    public String quoted(Connection connection) throws SQLException {
        var table = quoted(connection, name);
        return schema.isPresent() ? quoted(connection, schema.get()) + "." + table : table;
    }

    /** Quotes an identifier for the connection's database. */
    static String quoted(Connection connection, String name) throws SQLException {
        var quote = connection.getMetaData().getIdentifierQuoteString();
        if (quote.isBlank()) {
            throw new SQLException(
                    "the database does not support quoted identifiers, which " + name + " needs", "42602");
        }
        return quote + name.replace(quote, quote + quote) + quote;
    }

    /** Returns the name, preceded by the schema if there is one. */
    @Override
    public String qualified() {
        return schema.map(one -> one + ".").orElse("") + name;
    }

    /** Returns the name as messages show it. */
    @Override
    public String toString() {
        return "table " + qualified();
    }
}
