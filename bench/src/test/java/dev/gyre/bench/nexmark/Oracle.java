package dev.gyre.bench.nexmark;

import dev.gyre.bench.Input;
import dev.gyre.bench.nexmark.queries.Query;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;

/** An SQLite database with the events of an input, and the queries of {@code queries.sql}. */
final class Oracle implements AutoCloseable {
    private final Connection connection = DriverManager.getConnection("jdbc:sqlite::memory:");

    Oracle(Input<Event> input) throws IOException, SQLException {
        try (var script = Objects.requireNonNull(Oracle.class.getResourceAsStream("queries.sql"));
                var statement = connection.createStatement()) {
            statement.executeUpdate(new String(script.readAllBytes(), StandardCharsets.UTF_8));
        }
        var events = new ArrayList<Event>();
        for (long position = 0; position < input.length(); position++) {
            input.read(position, events::add);
        }
        for (var event : events) {
            insert(event.getClass().getSimpleName(), event);
        }
        for (var row : Generator.sideInput()) {
            insert("side_input", row);
        }
    }

    private void insert(String table, Object row) throws SQLException {
        var columns = Rows.columns(row);
        var marks = String.join(",", Collections.nCopies(columns.size(), "?"));
        try (var statement = connection.prepareStatement("INSERT INTO " + table + " VALUES (" + marks + ")")) {
            for (int i = 0; i < columns.size(); i++) {
                statement.setObject(i + 1, columns.get(i));
            }
            statement.executeUpdate();
        }
    }

    /** Returns the rows of a query in the form of {@link Rows#text}. */
    List<String> rows(Query query) throws SQLException {
        var rows = new ArrayList<String>();
        try (var statement = connection.createStatement();
                var result = statement.executeQuery("SELECT * FROM " + query)) {
            int columns = result.getMetaData().getColumnCount();
            while (result.next()) {
                var row = new StringJoiner(Rows.SEPARATOR);
                for (int column = 1; column <= columns; column++) {
                    row.add(result.getString(column));
                }
                rows.add(row.toString());
            }
        }
        return rows;
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
