package dev.gyre.formats;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.gyre.jdbc.testing.PostgresServer;
import dev.gyre.testsupport.Effort;
import dev.gyre.testsupport.Needs;
import dev.gyre.testsupport.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Loads a CSV file into PostgreSQL with a small heap, while the process is killed. The effort
 * sets the size of the file. The run needs four times as much disk space.
 *
 * <p>Each process that is to be killed has a <i>gate</i>: a row whose insertion waits for a lock that the test holds. The
 * job therefore cannot end before the kill, however fast or slow the machine is. A gate follows a refused row, at which
 * the sink ends a transaction, so the next process has to continue a batch that is partly written.
 */
@Needs(Program.POSTGRES)
class CsvLoadTest {
    private static final long MEGABYTES = Effort.scale(4, 2048);
    private static final long BYTES = MEGABYTES << 20;
    private static final boolean IS_LARGE = MEGABYTES >= 100;
    private static final int KILLS = IS_LARGE ? 6 : 1;
    private static final Duration TIMEOUT = Duration.ofSeconds(120 + 2 * MEGABYTES);

    /** The sink buffers a thirty-second of the heap, so even the small file needs several snapshots. */
    private static final int HEAP_MEGABYTES = IS_LARGE ? 256 : 64;

    /** Among this many rows, one has a bad number, one has a stray quote, and one violates a constraint. */
    private static final int FAULT_PERIOD = IS_LARGE ? 50_000 : 5000;

    /** What the tables must contain. */
    private static final class Expected {
        long rows;
        long ids;
        long cents;
        long noteChars;
        final List<String> badOrigins = new ArrayList<>();
        final List<String> refusedIds = new ArrayList<>();
    }

    @Test
    void eachRowReachesExactlyOneTableExactlyOnceThroughKills(@TempDir Path folder) throws Exception {
        try (var server = PostgresServer.start();
                var database = DriverManager.getConnection(server.url())) {
            var expected = generate(folder.resolve("orders.csv"));
            // Without a unique key, so that a duplicate would be stored and seen.
            execute(database, """
                    CREATE TABLE orders (id bigint, customer text, amount numeric CHECK (amount >= 0), day date, note text);
                    CREATE INDEX ON orders (id);
                    CREATE TABLE bad_rows (origin text, content bytea, reason text)""");
            var gates = IntStream.range(0, KILLS)
                    .mapToObj(kill -> expected.refusedIds.get(kill * expected.refusedIds.size() / KILLS))
                    .map(refusedId -> Long.parseLong(refusedId) + 1)
                    .toList();
            closeGates(database, gates);

            for (int kill = 0; kill < KILLS; kill++) {
                // Alternately within a transaction, and just after a commit that no snapshot knows of yet.
                long gate = gates.get(kill);
                loadAndKill(folder, server, database, gate, kill % 2 == 0 ? gate : (gates.get(kill - 1) + gate) / 2);
            }
            var loader = start(folder, server);
            try {
                assertThat(loader.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
                assertThat(loader.exitValue()).as("%s", log(folder)).isZero();
            } finally {
                loader.destroyForcibly().waitFor();
            }

            assertThat(query(
                            database,
                            "SELECT concat_ws(' ', count(*), count(DISTINCT id), sum(id), (sum(amount) * 100)::bigint,"
                                    + " sum(length(note))) FROM orders"))
                    .containsExactly(expected.rows + " " + expected.rows + " " + expected.ids + " " + expected.cents
                            + " " + expected.noteChars);
            assertThat(query(
                            database,
                            "SELECT id FROM orders WHERE (customer, day) IS DISTINCT FROM"
                                    + " ('Müller; no. ' || id % 1000, date '2026-01-10' + (id % 20)::int) LIMIT 10"))
                    .isEmpty();
            assertThat(query(database, "SELECT origin FROM bad_rows"))
                    .containsExactlyInAnyOrderElementsOf(expected.badOrigins);
            assertThat(query(database, "SELECT record::json ->> 'id' FROM refused_orders"))
                    .containsExactlyInAnyOrderElementsOf(expected.refusedIds);
            System.out.printf(
                    "%d MB: %d rows loaded, %d malformed, %d refused, %d kills%n",
                    MEGABYTES, expected.rows, expected.badOrigins.size(), expected.refusedIds.size(), KILLS);
        }
    }

    /** Writes a file as a spreadsheet does, with a title, semicolons and quoted line breaks. */
    private static Expected generate(Path file) throws IOException {
        var expected = new Expected();
        try (var out = Files.newBufferedWriter(file)) {
            out.write("\ufeffAll orders;;;;\r\n;;;;\r\nID;Customer;Amount;Day;Note\r\n");
            long line = 4;
            for (long id = 1, written = 0; written < BYTES; id++) {
                long cents = 100 + id * 7919 % 100_000;
                var amount = cents / 100 + (cents % 100 < 10 ? ".0" : ".") + cents % 100;
                var customer = "\"Müller; no. " + id % 1000 + "\"";
                var note =
                        "deliver to the back door, ".repeat((int) (id % 24)) + (id % 10 == 0 ? "then\nring" : "ring");
                switch ((int) (id % FAULT_PERIOD)) {
                    case 1000 -> {
                        amount = "about 5";
                        expected.badOrigins.add("line " + line + " of " + file);
                    }
                    case 2001 -> {
                        customer = "\"Müller";
                        expected.badOrigins.add("line " + line + " of " + file);
                    }
                    case 3000 -> {
                        amount = "-" + amount;
                        expected.refusedIds.add(Long.toString(id));
                    }
                    default -> {
                        expected.rows++;
                        expected.ids += id;
                        expected.cents += cents;
                        expected.noteChars += note.length();
                    }
                }
                boolean hasLineBreak = note.contains("\n");
                var row = id + ";" + customer + ";" + amount + ";2026-01-" + (10 + id % 20) + ";"
                        + (hasLineBreak ? '"' + note + '"' : note) + "\r\n";
                out.write(row);
                written += row.length();
                line += hasLineBreak ? 2 : 1;
            }
        }
        return expected;
    }

    private static void closeGates(Connection database, List<Long> gates) throws SQLException {
        execute(database, """
                CREATE FUNCTION pass_gate() RETURNS trigger LANGUAGE plpgsql
                    AS 'BEGIN PERFORM pg_advisory_xact_lock_shared(NEW.id); RETURN NEW; END';
                CREATE TRIGGER gates BEFORE INSERT ON orders FOR EACH ROW WHEN (NEW.id IN (%s))
                    EXECUTE FUNCTION pass_gate()""".formatted(gates.stream().map(String::valueOf).collect(joining(", "))));
        for (long gate : gates) {
            execute(database, "SELECT pg_advisory_lock(" + gate + ")");
        }
    }

    /** Kills the loader when it has committed the row {@code targetId} or waits at its gate, and then opens the gate. */
    private static void loadAndKill(Path folder, PostgresServer server, Connection database, long gate, long targetId)
            throws Exception {
        var isReached = "SELECT 1 FROM orders HAVING max(id) >= " + targetId
                + " UNION SELECT 1 FROM pg_locks WHERE locktype = 'advisory' AND NOT granted AND objid = " + gate;
        var loader = start(folder, server);
        try {
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(50))
                    .until(() ->
                            !loader.isAlive() || !query(database, isReached).isEmpty());
            assertThat(loader.isAlive()).as("%s", log(folder)).isTrue();
        } finally {
            loader.destroyForcibly().waitFor();
        }
        long lastId = Long.parseLong(
                query(database, "SELECT coalesce(max(id), 0) FROM orders").getFirst());
        assertThat(lastId).as("the last row that was committed before the kill").isBetween(1L, gate - 1);
        System.out.println("killed after row " + lastId + ", with the gate at row " + gate);
        execute(database, "SELECT pg_advisory_unlock(" + gate + ")");
    }

    private static Process start(Path folder, PostgresServer server) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx" + HEAP_MEGABYTES + "m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:TieredStopAtLevel=" + (IS_LARGE ? 4 : 1),
                        "-cp",
                        System.getProperty("java.class.path"),
                        OrderLoader.class.getName(),
                        folder.resolve("orders.csv").toString(),
                        server.url(),
                        folder.resolve("state").toString(),
                        IS_LARGE ? "1000" : "100")
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
    }

    private static String log(Path folder) throws IOException {
        return Files.readString(folder.resolve("log"));
    }

    private static void execute(Connection database, String sql) throws SQLException {
        try (var statement = database.createStatement()) {
            statement.execute(sql);
        }
    }

    private static List<String> query(Connection database, String sql) throws SQLException {
        var values = new ArrayList<String>();
        try (var statement = database.createStatement();
                var rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }
}
