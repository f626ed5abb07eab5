package dev.gyre.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.api.Change;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.testsupport.Program;
import dev.gyre.testsupport.Slow;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;

/** Tests that the commits of a server with synchronous replication depend on its standbys, and never on the source. */
@Slow
@Timeout(120)
class SynchronousStandbyTest {
    private static final String STREAM =
            " FROM pg_stat_replication JOIN pg_replication_slots ON active_pid = pid WHERE database = current_database()";

    record Item(int id) {}

    private final TestDatabase database = TestDatabase.create(version());

    Program version() {
        return Program.POSTGRES;
    }

    @BeforeEach
    void createTable() {
        database.createTable("id INT PRIMARY KEY");
        database.run("INSERT INTO t VALUES (1)");
    }

    @AfterEach
    void dropDatabase() {
        setStandbyNames("");
        database.run("DROP OWNED BY " + database.name(), "DROP ROLE " + database.name());
        database.close();
    }

    private void setStandbyNames(String names) {
        database.run("ALTER SYSTEM SET synchronous_standby_names = '" + names + "'", "SELECT pg_reload_conf()");
        TestDatabase.await(
                () -> database.rows("SHOW synchronous_standby_names").getFirst().contains(names));
        database.run("CHECKPOINT"); // the checkpointer applies the setting to the commits
    }

    /** Returns a reader with ordinary rights that has loaded the table, and whose slot has advanced. */
    private Reading<Item> streaming(String urlOptions) {
        var user = database.name();
        database.run(
                "CREATE ROLE " + user + " LOGIN REPLICATION",
                "GRANT SELECT ON t TO " + user,
                "CREATE PUBLICATION " + user + " FOR TABLE t");
        var url = database.server().url(database.name(), user) + urlOptions;
        var reading = new Reading<>(PostgresSource.changes(url, "t", Item.class, database.name()));
        assertThat(reading.next(2, database.end())).containsExactly(Change.insert(new Item(1)));
        commitSnapshot(reading);
        return reading;
    }

    /** Commits the reader's position, and waits until the slot has reached it. */
    private void commitSnapshot(Reading<Item> reading) {
        var confirmed =
                "SELECT confirmed_flush_lsn - '0/0' FROM pg_replication_slots WHERE database = current_database()";
        reading.partition().committed(reading.partition().position());
        TestDatabase.await(
                () -> database.number(confirmed) == reading.position().lsn());
    }

    /** Begins an insertion, and returns when its commit waits for a standby. */
    private CompletableFuture<Void> insert(int id) {
        var insertion = CompletableFuture.runAsync(
                () -> database.run("INSERT INTO t VALUES (" + id + ")"), Thread::startVirtualThread);
        TestDatabase.await(() -> waitingCommits() == 1);
        return insertion;
    }

    private long waitingCommits() {
        return database.number(
                "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND datname = current_database()");
    }

    /** Acts as the physical standby {@code standby} until a commit has returned. */
    private void confirmAsStandby(CompletableFuture<Void> commit) throws SQLException {
        var options = "&replication=database&preferQueryMode=simple&assumeMinServerVersion=13&ApplicationName=standby";
        long end = database.number("SELECT pg_current_wal_flush_lsn() - '0/0'");
        try (var connection = DriverManager.getConnection(database.url() + options)) {
            var stream = connection
                    .unwrap(PGConnection.class)
                    .getReplicationAPI()
                    .replicationStream()
                    .physical()
                    .withStartPosition(LogSequenceNumber.valueOf(end))
                    .start();
            stream.setFlushedLSN(LogSequenceNumber.valueOf(end));
            TestDatabase.await(() -> {
                stream.forceUpdateStatus();
                return commit.isDone();
            });
        }
        assertThat(commit).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "ANY 1 (\"*\")", "first 1 (\"GYRE %s\", standby)", "standby"})
    void standbyAloneReleasesCommitsAndTheSlotAdvances(String names) throws SQLException {
        try (var reading = streaming("")) {
            TestDatabase.await(() -> database.number("SELECT count(*)" + STREAM + " AND flush_lsn IS NULL") == 1);
            setStandbyNames(names.formatted(database.name()));

            confirmAsStandby(insert(2));
            assertThat(reading.next(1)).containsExactly(Change.insert(new Item(2)));

            // The source knows the table by now, so it reads this commit before the standby has it.
            var insertion = insert(3);
            long end = database.number("SELECT pg_current_wal_flush_lsn() - '0/0'");
            assertThat(reading.next(2, end)).containsExactly(Change.insert(new Item(3)));
            commitSnapshot(reading);
            assertThat(waitingCommits()).isEqualTo(1);
            confirmAsStandby(insertion);

            confirmAsStandby(insert(4));
            assertThat(reading.next(1)).containsExactly(Change.insert(new Item(4)));
            assertThat(reading.partition().partitionFindings()).isEmpty();
        }
    }

    @Test
    void slotAdvancesRepeatedlyOnAServerWithAWildcard() throws SQLException {
        try (var reading = streaming("")) {
            setStandbyNames("*");
            for (int id = 2; id <= 3; id++) {
                confirmAsStandby(insert(id));
                assertThat(reading.next(1)).containsExactly(Change.insert(new Item(id)));
                reading.next(1, database.number("SELECT pg_current_wal_flush_lsn() - '0/0'"));
                commitSnapshot(reading);
            }
        }
    }

    @Test
    void waitForAStandbyIsReportedAndKeepsTheStreamAlive() throws SQLException {
        try (var reading = streaming("&options=-c%20wal_sender_timeout=4s")) {
            setStandbyNames("standby");
            var insertion = insert(2);

            TestDatabase.await(() -> reading.partition().partitionFindings().stream()
                    .anyMatch(finding -> finding.is(OperatorProblem.SOURCE_AWAITS_TRANSACTIONS)));
            assertThat(database.number("SELECT count(*)" + STREAM)).isEqualTo(1);

            confirmAsStandby(insertion);
            assertThat(reading.next(1)).containsExactly(Change.insert(new Item(2)));
            assertThat(reading.partition().partitionFindings()).isEmpty();
        }
    }
}
