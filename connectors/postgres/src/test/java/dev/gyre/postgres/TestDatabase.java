package dev.gyre.postgres;

import dev.gyre.jdbc.testing.PostgresServer;
import dev.gyre.testsupport.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;

/** A database of one test, on a shared server. Its slot has its name, and is dropped with it. */
record TestDatabase(PostgresServer server, String name) implements AutoCloseable {
    private static final AtomicInteger COUNT = new AtomicInteger();
    private static final Map<Program, PostgresServer> SERVERS = new ConcurrentHashMap<>();

    private static PostgresServer start(Program version) {
        var initdb = version.path();
        try {
            return version == Program.POSTGRES
                    ? PostgresServer.start()
                    : PostgresServer.start(initdb.toRealPath().resolveSibling(""));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static TestDatabase create() {
        return create(Program.POSTGRES);
    }

    /** Creates a database, or skips the test if that version of PostgreSQL is not installed. */
    static TestDatabase create(Program version) {
        var server = SERVERS.computeIfAbsent(version, TestDatabase::start);
        var database = new TestDatabase(server, "test" + COUNT.incrementAndGet());
        new TestDatabase(server, "postgres").run("CREATE DATABASE " + database.name);
        return database;
    }

    String url() {
        return server().url(name, "gyre");
    }

    /** Creates the table {@code t}, ready to be captured. */
    void createTable(String columns) {
        run("CREATE TABLE t (" + columns + "); ALTER TABLE t REPLICA IDENTITY FULL");
    }

    <T> PostgresSource<T> source(Class<T> type) {
        return PostgresSource.changes(url(), "t", type, name);
    }

    /** Runs statements, each in a transaction of its own. */
    void run(String... statements) {
        try (var connection = DriverManager.getConnection(url())) {
            for (var statement : statements) {
                Sql.run(connection, statement);
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Gives the later sessions of this database a setting, such as {@code work_mem = '1MB'}. */
    void set(String setting) {
        run("ALTER DATABASE " + name + " SET " + setting);
    }

    /** Sets {@code synchronous_standby_names} for the whole server. */
    void setSynchronousStandbys(String names) {
        run("ALTER SYSTEM SET synchronous_standby_names = '" + names + "'", "SELECT pg_reload_conf()");
    }

    /** Returns the statements of {@code pg_dump --schema-only}, without those that only {@code psql} or a later server knows. */
    String dumpSchema(String schema) throws IOException, InterruptedException {
        var program = Program.POSTGRES_18.path().toRealPath().resolveSibling("pg_dump");
        var address = URI.create(url().substring("jdbc:".length()));
        var dump = new ProcessBuilder(
                        program.toString(),
                        "--schema-only",
                        "--schema=" + schema,
                        "--host=" + address.getHost(),
                        "--port=" + address.getPort(),
                        "--username=gyre",
                        "--no-password",
                        name)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        var process = dump.start();
        var text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("pg_dump has ended with the status " + process.exitValue());
        }
        return text.replaceAll("(?m)^(\\\\|SET transaction_timeout).*$", "");
    }

    List<List<String>> rows(String query) {
        try (var connection = DriverManager.getConnection(url())) {
            return Sql.rows(connection, query);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    long number(String query) {
        return Long.parseLong(rows(query).getFirst().getFirst());
    }

    /** Returns a position after all commits so far, which the slot will pass. */
    long end() {
        return number("SELECT pg_logical_emit_message(true, 'test', '') - '0/0'");
    }

    /** Waits until the closed readers have disconnected. One that is still connected may be about to take the slot. */
    void awaitFreeSlot() {
        await(() -> number("""
        SELECT (SELECT count(*) FROM pg_replication_slots WHERE active AND database = current_database()) + count(*)
        FROM pg_stat_activity WHERE datname = current_database() AND application_name LIKE 'gyre %'""") == 0);
    }

    static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofSeconds(60))
                .until(condition);
    }

    /** Waits for a condition whose queries would take the processor from the job if they ran all the time. */
    static void awaitSlowly(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(200))
                .atMost(Duration.ofMinutes(2))
                .until(condition);
    }

    @Override
    public void close() {
        awaitFreeSlot();
        new TestDatabase(server, "postgres").run("DROP DATABASE " + name + " WITH (FORCE)");
    }
}
