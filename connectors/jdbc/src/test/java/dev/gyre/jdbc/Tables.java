package dev.gyre.jdbc;

import dev.gyre.jdbc.testing.PostgresServer;
import dev.gyre.testsupport.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/** Direct access to a test's database. Each test has its own database on a shared server. */
record Tables(String name, DataSource database) {
    private static final AtomicInteger COUNT = new AtomicInteger();

    private static @Nullable PostgresServer shared;

    /** Returns the shared server, or skips the test if PostgreSQL is not installed. */
    static synchronized PostgresServer server() {
        Program.POSTGRES.assumeInstalled();
        try {
            var there = shared == null ? PostgresServer.start() : shared;
            shared = there;
            return there;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String freshName() {
        return "test" + COUNT.incrementAndGet();
    }

    /** Returns an empty database of PostgreSQL. {@link Database} has the other kinds. */
    static Tables fresh() throws SQLException {
        var name = freshName();
        new Tables("postgres", source(server().url())).run("CREATE DATABASE " + name);
        return new Tables(name, source(server().url(name, "gyre")));
    }

    static DataSource source(String url) {
        var source = new PGSimpleDataSource();
        source.setUrl(url);
        return source;
    }

    /** Returns a data source that connects to this database as {@code user}. */
    DataSource as(String user) {
        return source(server().url(name, user));
    }

    void run(String... statements) throws SQLException {
        try (var connection = database.getConnection();
                var statement = connection.createStatement()) {
            for (var one : statements) {
                statement.execute(one);
            }
        }
    }

    /** Like {@link #run}, for a {@code Runnable}. */
    void runUnchecked(String... statements) {
        try {
            run(statements);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The rows of a query, as text with a space between columns. */
    List<String> rows(String query) throws SQLException {
        var rows = new ArrayList<String>();
        try (var connection = database.getConnection();
                var statement = connection.createStatement();
                var row = statement.executeQuery(query)) {
            while (row.next()) {
                var text = new ArrayList<String>();
                for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
                    text.add(row.getString(i));
                }
                rows.add(String.join(" ", text));
            }
        }
        return rows;
    }
}
