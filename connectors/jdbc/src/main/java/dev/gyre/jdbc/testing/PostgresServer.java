package dev.gyre.jdbc.testing;

import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A temporary PostgreSQL server for tests and demos. It runs the locally installed PostgreSQL in a temporary folder,
 * and listens on a free port of the loopback address. The server stops and its data is deleted when it is closed or the
 * JVM ends, even if the JVM is killed.
 *
 * <pre>{@code
 * try (var server = PostgresServer.start();
 *         var connection = DriverManager.getConnection(server.url())) {
 *     // …
 * }
 * }</pre>
 *
 * <p>The executables are looked up in the folder that the system property {@code postgres.bin} names, on the
 * {@code PATH}, and in {@code /usr/lib/postgresql}. If the JVM runs as root, they run as the user {@code postgres} or
 * {@code nobody}. PostgreSQL's JDBC driver must be on the class path. This class is not thread-safe.
 */
public final class PostgresServer implements AutoCloseable {
    /** The timeout for starting, which takes a second on an idle machine and much longer on a busy one. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    private static final long POLL_MILLIS = 20;

    private static final Path SETSID = Path.of("/usr/bin/setsid");

    private static final String OWNER = "gyre";

    /**
     * A script that runs the server until its own input ends, as it does when the JVM exits. It then deletes the data,
     * unless it has read "keep".
     */
    private static final String GUARD =
            "trap '' HUP INT TERM; data=$1; shift; \"$@\" & pid=$!; keep=$(cat); kill -QUIT $pid; wait $pid; [ \"$keep\" ] || rm -rf \"$data\"";

    private final Path folder;
    private final PostgresPrograms programs;
    private final int port;
    private Process server;

    private PostgresServer(Path bin) throws IOException {
        folder = Files.createTempDirectory("gyre-postgres");
        programs = new PostgresPrograms(bin, PostgresPrograms.asUser(folder));
        log().deleteOnExit();
        var init = run(programs.command(
                "initdb", "-D", data(), "-U", OWNER, "--auth=trust", "--no-sync", "-E", "UTF8", "--locale=C"));
        if (end(init) != 0) {
            throw new IOException("initdb has failed: " + readLog());
        }
        // The port is chosen last, because another program may take it until the server listens.
        try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        server = begin();
    }

    /**
     * Starts a server with an empty database, and returns when it accepts connections.
     *
     * @throws FileNotFoundException if PostgreSQL is not installed
     * @throws IOException if the server does not start; the message contains its log
     */
    public static PostgresServer start() throws IOException {
        return new PostgresServer(PostgresPrograms.find());
    }

    /**
     * Starts a server of a given installation, so that one JVM can test several versions of PostgreSQL.
     *
     * @param bin the folder of {@code initdb} and {@code postgres}
     * @throws FileNotFoundException if the folder lacks these executables
     * @throws IOException if the server does not start; the message contains its log
     * @since 0.4.0
     */
    public static PostgresServer start(Path bin) throws IOException {
        if (!PostgresPrograms.areIn(bin)) {
            throw new FileNotFoundException(bin + " does not contain the executables initdb and postgres");
        }
        return new PostgresServer(bin.toAbsolutePath());
    }

    /** Returns the JDBC URL of the database {@code postgres}, for the superuser. No password is needed. */
    public String url() {
        return url("postgres", OWNER);
    }

    /** Returns the JDBC URL for a database and a user that the test has created. No password is needed. */
    public String url(String database, String user) {
        return "jdbc:postgresql://127.0.0.1:" + port + "/" + database + "?user=" + user;
    }

    /**
     * Stops the server immediately, as in a crash, and keeps its data for {@link #restart}.
     *
     * @throws IOException if the server's process cannot be signalled or the wait is interrupted
     */
    public void kill() throws IOException {
        try (var input = server.getOutputStream()) {
            input.write("keep".getBytes(StandardCharsets.UTF_8));
        }
        end(server);
    }

    /**
     * Starts the server again after {@link #kill}, with the same port and data.
     *
     * @throws IOException if the server does not start
     */
    public void restart() throws IOException {
        server = begin();
    }

    /**
     * Stops the server and deletes its data.
     *
     * @throws IOException if the server's process cannot be signalled or the wait is interrupted
     */
    @Override
    public void close() throws IOException {
        server.getOutputStream().close();
        end(server);
    }

    private String data() {
        return folder.resolve("data").toString();
    }

    private File log() {
        return new File(folder + ".log");
    }

    private String readLog() throws IOException {
        return Files.readString(log().toPath());
    }

    private Process run(List<String> command) throws IOException {
        var all = new ArrayList<String>();
        if (Files.isExecutable(SETSID)) {
            all.add(SETSID.toString()); // otherwise Ctrl-C would stop the server before its clients
        }
        all.addAll(programs.asUser());
        all.addAll(command);
        return new ProcessBuilder(all)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log()))
                .start();
    }

    private static int end(Process process) throws IOException {
        try {
            return process.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for PostgreSQL");
        }
    }

    private Process begin() throws IOException {
        var guarded = new ArrayList<>(List.of("sh", "-c", GUARD, "sh", folder.toString()));
        guarded.addAll(programs.command("postgres", "-D", data(), "-p", "" + port, "-h", "127.0.0.1"));
        for (var setting :
                List.of("unix_socket_directories=", "fsync=off", "full_page_writes=off", "wal_level=logical")) {
            guarded.addAll(List.of("-c", setting));
        }
        long began = System.nanoTime();
        var begun = run(guarded);
        while (!answers()) {
            if (readLog().contains("could not bind") || System.nanoTime() - began > START_TIMEOUT.toNanos()) {
                begun.getOutputStream().close();
                throw new IOException("PostgreSQL does not start: " + readLog());
            }
            pause();
        }
        return begun;
    }

    private boolean answers() {
        try (var connection = DriverManager.getConnection(url())) {
            return connection.isValid(1);
        } catch (SQLException e) {
            return false; // not yet
        }
    }

    private static void pause() throws IOException {
        try {
            Thread.sleep(POLL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for PostgreSQL");
        }
    }
}
