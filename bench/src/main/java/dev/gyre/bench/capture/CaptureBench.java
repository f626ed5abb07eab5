package dev.gyre.bench.capture;

import dev.gyre.bench.PairedRatio;
import dev.gyre.bench.Scratch;
import dev.gyre.jdbc.testing.PostgresServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Measures change capture from PostgreSQL, for Gyre and Debezium in turn. Each loads a table in one JVM. The table then receives an
 * update of each row and as many insertions, in transactions of 100 changes, which a second JVM reads from the log. The checksums of
 * all runs must agree.
 */
public final class CaptureBench {
    private static final String INSERT =
            "INSERT INTO orders SELECT id, 'customer ' || id %% 9973, id %% 1000, now(), false FROM generate_series(%s, %s) id";

    private CaptureBench() {}

    private record Result(double perSecond, long checksum) {}

    /** Runs the benchmark. The optional arguments are the number of rows, which is a multiple of 100, and the number of pairs. */
    public static void main(String[] arguments) throws Exception {
        int rows = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 1_000_000;
        int pairs = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 3;
        var gyre = new ArrayList<List<Result>>();
        var debezium = new ArrayList<List<Result>>();
        try (var server = PostgresServer.start();
                var scratch = new Scratch()) {
            for (int pair = 0; pair < pairs; pair++) {
                gyre.add(measure("Gyre", "lib", server.url(), scratch.next(), rows));
                debezium.add(measure("Debezium", "lib-debezium", server.url(), scratch.next(), rows));
            }
        }
        for (int phase = 0; phase < 2; phase++) {
            int index = phase;
            if (Stream.concat(gyre.stream(), debezium.stream())
                            .map(run -> run.get(index).checksum())
                            .distinct()
                            .count()
                    > 1) {
                throw new IllegalStateException("the checksums differ: " + gyre + " and " + debezium);
            }
            System.out.println((phase == 0 ? "load" : "log") + ", Gyre / Debezium: "
                    + PairedRatio.of(rates(gyre, phase), rates(debezium, phase)));
        }
    }

    private static List<Double> rates(List<List<Result>> runs, int phase) {
        return runs.stream().map(run -> run.get(phase).perSecond()).toList();
    }

    private static List<Result> measure(String contender, String libraries, String url, Path folder, int rows)
            throws Exception {
        var command = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx1g",
                "-XX:+UseParallelGC",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
                "-cp",
                "bench/target/classes:bench/target/" + libraries + "/*",
                CaptureBench.class.getPackageName() + "." + contender + "Capture",
                url,
                folder.toString());
        try (var connection = DriverManager.getConnection(url);
                var sql = connection.createStatement()) {
            sql.execute(
                    "CREATE TABLE orders (id BIGINT PRIMARY KEY, customer TEXT, amount NUMERIC(12, 2), placed_at TIMESTAMPTZ, is_paid BOOL)"
                            + " WITH (autovacuum_enabled = false); ALTER TABLE orders REPLICA IDENTITY FULL; "
                            + INSERT.formatted(1, rows));
            sql.execute("VACUUM ANALYZE orders");
            var load = run(command, rows);
            sql.execute("""
DO $$ BEGIN FOR low IN 1..%d BY 50 LOOP
  UPDATE orders SET amount = amount + 1, is_paid = true WHERE id BETWEEN low AND low + 49;
  %s;
  COMMIT;
END LOOP; END $$""".formatted(rows, INSERT.formatted("low + " + rows, "low + 49 + " + rows)));
            var log = run(command, 2 * rows);
            System.out.printf(
                    Locale.ROOT,
                    "%-8s %,9.0f rows/s in the load, %,9.0f changes/s from the log%n",
                    contender,
                    load.perSecond(),
                    log.perSecond());
            sql.execute("SELECT pg_terminate_backend(active_pid, 60000) FROM pg_replication_slots WHERE active");
            sql.execute("SELECT pg_drop_replication_slot('bench')");
            sql.execute("DROP TABLE orders; DROP PUBLICATION IF EXISTS bench, dbz_publication");
            return List.of(load, log);
        }
    }

    private static Result run(List<String> command, int changes) throws IOException, InterruptedException {
        var process = new ProcessBuilder(Stream.concat(command.stream(), Stream.of(String.valueOf(changes)))
                        .toList())
                .redirectErrorStream(true)
                .start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        var result = Pattern.compile("(?m)^result (\\S+) (\\d+)$").matcher(output);
        if (process.waitFor() != 0 || !result.find()) {
            throw new IOException("a contender has failed:\n" + output);
        }
        return new Result(Double.parseDouble(result.group(1)), Long.parseLong(result.group(2)));
    }
}
