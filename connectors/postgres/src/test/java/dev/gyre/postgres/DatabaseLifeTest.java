package dev.gyre.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.gyre.jdbc.JdbcMirror;
import dev.gyre.jdbc.JdbcSink;
import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.api.Change;
import dev.gyre.testsupport.Program;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * Draws settings, schemas, transactions, migrations, restarts, rescales, failovers and restored disks. A copy and a join must equal the same SQL on the original. A
 * mirror of whole transactions must too, and each of its commits must leave a state that the original has had, in their order.
 */
@Slow
@Timeout(3600)
class DatabaseLifeTest {
    record Order(int id, int buyer, long cents) {}

    record User(int id, String city, int seat) {}

    record Delivery(int id, String city) {}

    record Note(BigDecimal id, int number, Status status, String body) {}

    enum Status {
        OPEN,
        PAID
    }

    private static final int STEPS = 10;

    /** The schema that the copy gets from {@code pg_dump}. */
    private static final String NOTES = """
        CREATE SCHEMA docs;
        CREATE TYPE docs.status AS ENUM ('open', 'paid');
        CREATE TABLE docs.notes (id NUMERIC PRIMARY KEY, number SERIAL, status docs.status DEFAULT 'open', body TEXT)""";

    private static final List<String> FEATURES_OF_NOTES = List.of(
            "ALTER TABLE docs.notes DROP number, ADD number INT GENERATED ALWAYS AS IDENTITY",
            "ALTER TABLE docs.notes ADD UNIQUE (number) DEFERRABLE",
            """
            CREATE FUNCTION docs.stamp() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.body = NEW.body || '!'; RETURN NEW; END $$;
            CREATE TRIGGER stamp BEFORE INSERT OR UPDATE ON docs.notes FOR EACH ROW EXECUTE FUNCTION docs.stamp()""");

    /** Settings of a database, which sessions of the original and of the copy may have. */
    private static final List<String> SETTINGS = List.of(
            "default_transaction_isolation = 'repeatable read'",
            "idle_in_transaction_session_timeout = '5s'",
            "logical_decoding_work_mem = '64kB'",
            "standard_conforming_strings = off",
            "search_path = public, docs",
            "extra_float_digits = -3");

    private static final String FILL =
            "INSERT INTO orders (id, buyer, cents) SELECT id, id % 20, id FROM generate_series(1, 600) id ON CONFLICT DO NOTHING";

    private static final String STATE = """
        SELECT md5(concat((SELECT string_agg(concat_ws(' ', id, buyer, cents), ',' ORDER BY id) FROM %sorders), ';',
                          (SELECT string_agg(concat_ws(' ', id, city, seat), ',' ORDER BY id) FROM %<susers), ';',
                          (SELECT string_agg(concat_ws(' ', id::int, number, status, md5(body)), ',' ORDER BY id) FROM docs.notes)))""";

    /** The tables of the mirror. Each of its transactions moves a mark, and so records its final state. */
    private static final String MIRROR = """
        CREATE SCHEMA whole;
        CREATE TABLE whole.orders (id INT PRIMARY KEY, buyer INT, cents BIGINT);
        CREATE TABLE whole.users (id INT PRIMARY KEY, city TEXT, seat INT UNIQUE);
        CREATE TABLE whole.gyre_commits (writer VARCHAR(36) PRIMARY KEY, snapshot BIGINT, committed_at TIMESTAMP);
        CREATE TABLE states (number SERIAL, state TEXT);
        CREATE FUNCTION record_state() RETURNS trigger LANGUAGE plpgsql
            AS $$ BEGIN INSERT INTO states (state) %s; RETURN NULL; END $$;
        CREATE CONSTRAINT TRIGGER at_commit AFTER INSERT OR UPDATE ON whole.gyre_commits INITIALLY DEFERRED
            FOR EACH ROW EXECUTE FUNCTION record_state();
        ALTER TABLE whole.gyre_commits ENABLE ALWAYS TRIGGER at_commit""".formatted(STATE.formatted("whole."));

    private static final List<String> MIGRATIONS = List.of(
            "ALTER TABLE orders ALTER cents TYPE BIGINT USING cents + 1",
            "ALTER TABLE users ADD town TEXT; UPDATE users SET town = city || id % 2; ALTER TABLE users DROP city; ALTER TABLE users RENAME town TO city",
            "CREATE TABLE u AS SELECT * FROM users WHERE id % 7 > 0; DROP TABLE users; ALTER TABLE u RENAME TO users; ALTER TABLE users ADD PRIMARY KEY (id)",
            "DROP TABLE late; CREATE TABLE late PARTITION OF orders DEFAULT",
            "ALTER TABLE orders DETACH PARTITION late; UPDATE late SET buyer = 1; ALTER TABLE orders ATTACH PARTITION late DEFAULT",
            "TRUNCATE early",
            "UPDATE users SET city = city || '!'; DROP TABLE late; CREATE TABLE late PARTITION OF orders DEFAULT",
            "ALTER TABLE early REPLICA IDENTITY FULL",
            "ALTER TABLE docs.notes ALTER id TYPE NUMERIC(10, 2)", // the key keeps its value, but not its text
            "ALTER TABLE docs.notes ALTER id TYPE INT",
            "VACUUM FULL users");

    @Test
    @Sweep
    void outputEqualsTheOriginal(@TempDir Path folder) {
        Seeds.of(1, 10)
                .forEachRandom(random ->
                        assertDoesNotThrow(() -> play(Program.POSTGRES, Program.POSTGRES_18, random, folder)));
    }

    @Test
    @Sweep
    void outputEqualsTheOriginalOnVersion18(@TempDir Path folder) {
        Seeds.of(1, 10)
                .forEachRandom(random -> assertDoesNotThrow(
                        () -> play(Program.POSTGRES_18, Program.POSTGRES, new Random(random.nextLong()), folder)));
    }

    private static Job job(TestDatabase original, TestDatabase copy) {
        var warehouse = new PGSimpleDataSource();
        warehouse.setUrl(copy.url());
        var mirror = JdbcSink.upserts(warehouse, "orders", "id", Order::id).column("cents", Order::cents);
        var joined =
                JdbcSink.upserts(warehouse, "deliveries", "id", Delivery::id).column("city", Delivery::city);
        var shop = PostgresSource.changes(original.url(), "orders", Order.class, original.name())
                .and("users", User.class);
        var whole = JdbcMirror.of(
                        Order.class, mirror.column("buyer", Order::buyer).schema("whole"))
                .and(
                        User.class,
                        JdbcSink.upserts(warehouse, "users", "id", User::id)
                                .column("city", User::city)
                                .column("seat", User::seat)
                                .schema("whole"))
                .and(
                        Note.class,
                        JdbcSink.upserts(warehouse, "notes", "id", Note::id)
                                .column("number", Note::number)
                                .column("status", Note::status)
                                .column("body", Note::body)
                                .schema("docs"))
                .bufferBytes(8_000); // less than most transactions
        var second = PostgresSource.changes(original.url(), "orders", Order.class, original.name() + "_whole")
                .and("users", User.class)
                .and("docs.notes", Note.class);
        return Job.named("shop", flow -> {
            flow.types(Order.class, User.class, Delivery.class, Note.class, Status.class);
            whole.write("whole", second.reconciled().transactions(flow, "transactions"));
            var changes = shop.reconciled().addTo(flow, "shop");
            var orders = PostgresSource.select(changes, Order.class)
                    .keyBy("order", change -> change.row().id());
            var users = PostgresSource.select(changes, User.class)
                    .keyBy("user", change -> change.row().id())
                    .asTable("users", Change::after);
            orders.sink("mirror", JdbcSink.changes(mirror));
            orders.asTable("orders", Change::after)
                    .join("join", users, Order::buyer, (order, user) -> new Delivery(order.id(), user.city()))
                    .changes()
                    .sink("deliveries", JdbcSink.changes(joined));
        });
    }

    /** The copy is on the server of the other version, which does not fail over. */
    private static void play(Program version, Program other, Random random, Path folder) throws Exception {
        try (var original = TestDatabase.create(version);
                var copy = TestDatabase.create(other)) {
            original.run("""
                CREATE TABLE orders (id INT PRIMARY KEY, buyer INT, cents BIGINT) PARTITION BY RANGE (id);
                CREATE TABLE early PARTITION OF orders FOR VALUES FROM (0) TO (300);
                CREATE TABLE late PARTITION OF orders DEFAULT;
                CREATE TABLE users (id INT PRIMARY KEY, city TEXT, seat INT);
                INSERT INTO users SELECT id, id, id FROM generate_series(0, 19) id""", FILL, NOTES);
            FEATURES_OF_NOTES.stream().filter(feature -> random.nextBoolean()).forEach(original::run);
            original.run(notes(0, random.nextBoolean() ? 100 : 3));
            var dump = original.dumpSchema("docs");
            copy.run(random.nextBoolean() ? dump : dump.replace("PRIMARY KEY (id)", "PRIMARY KEY (id) DEFERRABLE"));
            copy.run(
                    "CREATE TABLE orders (id INT PRIMARY KEY, cents BIGINT); CREATE TABLE deliveries (id INT PRIMARY KEY, city TEXT)",
                    MIRROR);
            for (var database : List.of(original, copy)) {
                SETTINGS.stream().filter(setting -> random.nextBoolean()).forEach(database::set);
            }
            if (random.nextBoolean()) {
                original.set("synchronous_commit = local");
                original.setSynchronousStandbys("*");
            }
            var history = new ArrayList<>(List.of(state(copy, "whole."), state(original, "")));
            var settings = JobSettings.workers(2)
                    .withMaxWorkers(3)
                    .withSnapshotInterval(Duration.ofMillis(100))
                    .withDataDir(folder.resolve(original.name()));
            var running = LocalJob.start(job(original, copy), settings);
            try {
                awaitEqual(running, original, copy);
                int failover = random.nextInt(STEPS);
                for (int step = 0; step < STEPS; step++) {
                    var standby = step == failover ? Standby.of(original) : null;
                    run(original, history, transaction(random), transaction(random));
                    switch (random.nextInt(4)) {
                        case 0 -> running.rescale(1 + random.nextInt(3)).join();
                        case 1 -> {
                            running.close(); // without a last snapshot
                            run(original, history, transaction(random), migration(random));
                            running = LocalJob.start(job(original, copy), settings);
                        }
                        default -> run(original, history, migration(random), transaction(random));
                    }
                    if (random.nextBoolean()) {
                        awaitEqual(running, original, copy);
                    }
                    if (standby != null && random.nextBoolean()) {
                        standby.replacePrimary();
                        standby.promote();
                        history.add(state(original, ""));
                    } else if (standby != null) {
                        running.close();
                        long end = original.end();
                        standby.restoreDisk();
                        history.add(state(original, ""));
                        run(original, history, transaction(random));
                        while (original.end() < end) { // so that the length of the log does not give it away
                            original.run("SELECT pg_switch_wal()");
                        }
                        running = LocalJob.start(job(original, copy), settings);
                    }
                }
                run(original, history, FILL);
                awaitEqual(running, original, copy);
                assertFollows(copy, history);
            } finally {
                running.close();
                original.setSynchronousStandbys("");
            }
        }
    }

    /** Returns a statement that writes rows of 100 kB. */
    private static String notes(int from, int count) {
        return "INSERT INTO docs.notes (id, body) SELECT n, repeat(md5(n::text), 3200) FROM generate_series(%d, %d) n"
                        .formatted(from, from + count - 1)
                + " ON CONFLICT (id) DO UPDATE SET status = 'paid'";
    }

    private static String state(TestDatabase database, String schema) {
        return database.rows(STATE.formatted(schema)).getFirst().getFirst();
    }

    /** Runs transactions, and adds the state after each to {@code history}. */
    private static void run(TestDatabase original, List<String> history, String... transactions) {
        for (var transaction : transactions) {
            original.run(transaction);
            history.add(state(original, ""));
        }
    }

    private static void assertFollows(TestDatabase copy, List<String> history) {
        var states = copy.rows("SELECT state FROM states ORDER BY number");
        var rest = history;
        for (var state : states) {
            assertThat(rest)
                    .as("the states of the original that the mirror has not passed")
                    .containsAll(state);
            rest = rest.subList(rest.indexOf(state.getFirst()), rest.size());
        }
        assertThat(states).last().isEqualTo(List.of(history.getLast()));
    }

    private static String migration(Random random) {
        return MIGRATIONS.get(random.nextInt(MIGRATIONS.size()));
    }

    private static String transaction(Random random) {
        int n = random.nextInt(20);
        return switch (random.nextInt(8)) {
            case 0 -> FILL;
            case 6 -> notes(n, 1 + random.nextInt(30));
            case 7 ->
                "DELETE FROM docs.notes WHERE id % 20 = " + n + "; UPDATE docs.notes SET number = DEFAULT WHERE id < "
                        + n;
            case 1 -> "DELETE FROM orders WHERE id % 20 = " + n + "; DELETE FROM users WHERE id = " + (19 - n);
            case 2 ->
                "INSERT INTO users (id, city, seat) SELECT " + n
                        + ", 'new', min(s) FROM generate_series(0, 20) s WHERE s NOT IN (SELECT seat FROM users)"
                        + " ON CONFLICT (id) DO UPDATE SET city = users.city || '+'";
            case 4 -> "UPDATE users SET seat = (seat + 1) % 21; UPDATE orders SET cents = cents + 1";
            case 3 -> "UPDATE orders SET id = -id WHERE buyer = " + n + " AND -id NOT IN (SELECT id FROM orders)";
            default -> "UPDATE orders SET cents = cents + 1, buyer = (buyer + 1) % 20 WHERE id % 3 = " + n % 3;
        };
    }

    private static void awaitEqual(LocalJob running, TestDatabase original, TestDatabase copy) {
        var orders = original.rows("SELECT id, cents FROM orders ORDER BY 1");
        var deliveries = original.rows("SELECT o.id, city FROM orders o JOIN users u ON u.id = buyer ORDER BY 1");
        var state = state(original, "");
        Awaitility.await().pollInterval(Duration.ofMillis(100)).until(() -> {
            assertThat(running.failure()).isEmpty();
            return state.equals(state(copy, "whole."))
                    && orders.equals(copy.rows("TABLE orders ORDER BY 1"))
                    && deliveries.equals(copy.rows("TABLE deliveries ORDER BY 1"));
        });
    }
}
