package dev.gyre.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.jdbc.JdbcSink;
import dev.gyre.stream.Job;
import dev.gyre.stream.LocalJob;
import dev.gyre.testsupport.ChildProcess;
import dev.gyre.testsupport.Needs;
import dev.gyre.testsupport.Program;
import dev.gyre.testsupport.ReleaseCheck;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/** Mirrors the tables of {@code pgbench}, with a million accounts, in a process with a small heap that is killed five times. */
@ReleaseCheck
@Needs({Program.POSTGRES, Program.PGBENCH})
@Timeout(1200)
class PgbenchTest {
    private static final List<String> TABLES = List.of("accounts", "tellers", "branches");

    record Balance(int id, int balance) {}

    record Account(int aid, int abalance) {}

    record Teller(int tid, int tbalance) {}

    record Branch(int bid, int bbalance) {}

    /** The process that mirrors the tables. Its arguments are the URL of the database and the job's folder. */
    static final class Mirror {
        private Mirror() {}

        public static void main(String[] arguments) throws InterruptedException {
            var url = arguments[0];
            var job = Job.named("mirror", flow -> {
                flow.types(Balance.class);
                mirror(flow, url, "accounts", Account.class, row -> new Balance(row.aid(), row.abalance()));
                mirror(flow, url, "tellers", Teller.class, row -> new Balance(row.tid(), row.tbalance()));
                mirror(flow, url, "branches", Branch.class, row -> new Balance(row.bid(), row.bbalance()));
            });
            try (var running = LocalJob.start(
                    job,
                    LocalJob.Settings.workers(2)
                            .snapshotEvery(Duration.ofMillis(500))
                            .durableIn(Path.of(arguments[1])))) {
                running.await();
            }
        }

        private static <T> void mirror(
                Job.Flow flow, String url, String table, Class<T> type, Function<T, Balance> toBalance) {
            var database = new PGSimpleDataSource();
            database.setUrl(url);
            var rows = JdbcSink.upserts(database, table + "_copy", "id", Balance::id)
                    .column("balance", Balance::balance);
            flow.source(table, PostgresSource.changes(url, "pgbench_" + table, type, table))
                    .map(change -> change.map(toBalance))
                    .keyBy(table + " by id", change -> change.row().id())
                    .sink(table + " copy", JdbcSink.changes(rows));
        }
    }

    private static List<String> pgbench(TestDatabase database, String... options) {
        var command = new ArrayList<>(List.of(Program.PGBENCH.path().toString()));
        command.addAll(List.of(options));
        command.add(database.url().substring("jdbc:".length()));
        return command;
    }

    private static long differences(TestDatabase database, String table) {
        char letter = table.charAt(0);
        return database.number(
                "SELECT count(*) FROM pgbench_%s FULL JOIN %1$s_copy ON id = %sid WHERE balance IS DISTINCT FROM %2$sbalance"
                        .formatted(table, letter));
    }

    @Test
    void copiesEqualTheirOriginals(@TempDir Path folder) throws Exception {
        try (var database = TestDatabase.create()) {
            assertThat(new ProcessBuilder(pgbench(database, "-i", "-q", "-s", "10"))
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor())
                    .isZero();
            TABLES.forEach(table -> database.run(
                    "ALTER TABLE pgbench_" + table + " REPLICA IDENTITY FULL",
                    "CREATE TABLE " + table + "_copy (id INT PRIMARY KEY, balance INT)"));
            try (var job = ChildProcess.java(
                    folder.resolve("job.log"),
                    Map.of(),
                    Mirror.class,
                    database.url(),
                    folder.resolve("job").toString())) {
                try (var load = new ChildProcess(
                        folder.resolve("pgbench.log"),
                        Map.of(),
                        pgbench(database, "-n", "-c", "2", "-R", "300", "-T", "1200"))) {
                    for (int rows : List.of(100_000, 400_000, 700_000, 1_000_000)) {
                        job.await(
                                rows + " rows",
                                () -> database.number("SELECT coalesce(max(id), 0) FROM accounts_copy") >= rows);
                        job.restart();
                    }
                    job.await(
                            "changes from the log",
                            () -> database.number(
                                            "SELECT count(*) FROM accounts_copy WHERE id < 50000 AND balance <> 0")
                                    > 200);
                    job.restart();
                    load.await(
                            "enough transactions",
                            () -> database.number("SELECT count(*) FROM pgbench_history") > 10_000);
                }
                job.await("equal tables", () -> TABLES.stream().allMatch(table -> differences(database, table) == 0));
                assertThat(job.log()).doesNotContain("OutOfMemoryError");
            }
        }
    }
}
