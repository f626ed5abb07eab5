package dev.gyre.jdbc;

import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;
import org.opentest4j.TestAbortedException;

/** A PgBouncer or a MariaDB on a free loopback port. Each starts on first use, and lives as long as the JVM. */
final class ScratchServer {
    /** Runs a server until the script's input ends, as it does when the JVM exits, and then deletes its folder. */
    private static final String GUARD =
            "trap '' HUP INT TERM; folder=$1; shift; \"$@\" & pid=$!; cat; kill -KILL $pid; wait $pid; rm -rf \"$folder\"";

    private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));

    private static @Nullable ScratchServer pgBouncer;
    private static @Nullable ScratchServer mariaDb;

    private final Path program;
    private final Path folder;
    private final int port;

    @SuppressWarnings("UnusedVariable") // the guard's input stays open while the process is reachable
    private @Nullable Process guard;

    private ScratchServer(String name, String debianPackage) throws IOException {
        program = Stream.of((System.getenv("PATH") + File.pathSeparator + "/usr/sbin").split(File.pathSeparator, 0))
                .map(bin -> Path.of(bin, name))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> notInstalled(
                        new FileNotFoundException(name + " is not installed: apt-get install " + debianPackage)));
        folder = Files.createTempDirectory("gyre-" + name);
        try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
    }

    /** Returns the exception that skips a test on a developer's machine, and fails it in CI. */
    static RuntimeException notInstalled(FileNotFoundException e) {
        return "true".equals(System.getenv("CI"))
                ? new UncheckedIOException(e)
                : new TestAbortedException(e.getMessage(), e);
    }

    /** Returns a PgBouncer in transaction mode, in front of {@link Tables#server}. */
    static synchronized ScratchServer pgBouncer() throws IOException {
        if (pgBouncer == null) {
            var postgresPort = Tables.server().url().replaceAll(".*:(\\d+)/.*", "$1");
            var server = new ScratchServer("pgbouncer", "pgbouncer");
            // Clients take turns on two sessions, so that any reliance on a session shows.
            var settings =
                    Files.writeString(server.folder.resolve("pgbouncer.ini"), """
                    [databases]
                    * = host=127.0.0.1 port=%s user=gyre
                    [pgbouncer]
                    listen_addr = 127.0.0.1
                    listen_port = %d
                    unix_socket_dir =
                    auth_type = any
                    pool_mode = transaction
                    default_pool_size = 2
                    server_round_robin = 1
                    server_idle_timeout = 5
                    ignore_startup_parameters = extra_float_digits
                    """.formatted(postgresPort, server.port));
            var arguments = new ArrayList<>(IS_ROOT ? List.of("--user=nobody") : List.<String>of());
            arguments.add(settings.toString());
            server.start(arguments, server.url("postgresql", "postgres"));
            pgBouncer = server;
        }
        return pgBouncer;
    }

    /** Returns a MariaDB without system tables, which admits every user. */
    static synchronized ScratchServer mariaDb() throws IOException {
        if (mariaDb == null) {
            var server = new ScratchServer("mariadbd", "mariadb-server-core");
            var arguments = new ArrayList<>(List.of(
                    "--no-defaults",
                    "--datadir=" + Files.createDirectory(server.folder.resolve("data")),
                    "--socket=" + server.folder.resolve("socket"),
                    "--bind-address=127.0.0.1",
                    "--port=" + server.port,
                    "--skip-grant-tables",
                    "--skip-name-resolve",
                    "--character-set-server=utf8mb4",
                    "--default-time-zone=+00:00",
                    "--innodb-log-file-size=16M",
                    "--innodb-flush-log-at-trx-commit=0",
                    "--innodb-stats-persistent=0"));
            if (IS_ROOT) {
                arguments.add("--user=root");
            }
            server.start(arguments, server.url("mariadb", ""));
            mariaDb = server;
        }
        return mariaDb;
    }

    String url(String driver, String database) {
        return "jdbc:" + driver + "://127.0.0.1:" + port + "/" + database + "?user=gyre";
    }

    private void start(List<String> arguments, String url) throws IOException {
        var command = new ArrayList<>(List.of("sh", "-c", GUARD, "sh", folder.toString(), program.toString()));
        command.addAll(arguments);
        var log = folder.resolve("log");
        guard = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            await().atMost(Duration.ofSeconds(60))
                    .pollInterval(Duration.ofMillis(20))
                    .ignoreExceptionsInstanceOf(SQLException.class)
                    .untilAsserted(() -> DriverManager.getConnection(url).close());
        } catch (ConditionTimeoutException e) {
            throw new IOException(program + " does not start: " + Files.readString(log), e);
        }
    }
}
