package dev.gyre.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.testing.SourceKit;
import dev.gyre.testsupport.Slow;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests what the source does differently for each database. */
@Timeout(120)
class SourceDatabasesTest {
    private static final Duration OFTEN = Duration.ofMillis(2);

    private static JdbcSource<Long> source(Tables tables, String column) {
        return JdbcSource.of(tables.database(), "t", column, row -> row.getLong("n"))
                .lag(Duration.ZERO);
    }

    private static List<Long> upTo(int count) {
        return LongStream.rangeClosed(1, count).boxed().toList();
    }

    /** Inserts the rows with n = 1 to {@code count}, whose other values follow n. */
    private static void insert(Tables tables, int count, LongFunction<String> others) throws SQLException {
        tables.run(upTo(count).stream()
                .map(n -> "(" + n + ", " + others.apply(n) + ")")
                .collect(Collectors.joining(", ", "INSERT INTO t VALUES ", "")));
    }

    private static List<Long> read(Source<Long> source, int batch) {
        try (var kit = SourceKit.of(source).batch(batch)) {
            return kit.run();
        }
    }

    private static String timeType(Database database, int digits) {
        return switch (database) {
            case POSTGRESQL, PGBOUNCER -> "timestamp(" + digits + ")";
            case MARIADB, MARIADB_WITH_MYSQL_DRIVER -> "datetime(" + digits + ")";
            case SQLITE -> "datetime";
        };
    }

    @ParameterizedTest
    @EnumSource(Database.class)
    @Slow
    void numbersTimesAndKeysResumeExactly(Database database) throws SQLException {
        var tables = database.fresh();
        tables.run("CREATE TABLE t (n int, code varchar(9), id bigint, fine " + timeType(database, 6) + ", whole "
                + timeType(database, 0) + ", PRIMARY KEY (code, n))");
        // Summer time skips this hour in much of Europe.
        insert(
                tables,
                60,
                n -> "'%s', %d, '2026-03-29 02:30:%02d.%06d', '2026-03-29 02:30:0%d'"
                        .formatted(n % 2 == 0 ? "a" : "B", (n - 30) * 7_000, n / 7, n, n / 50));
        assertThat(read(source(tables, "fine"), 20)).isEqualTo(upTo(60));
        assertThat(read(source(tables, "id").partitions(2), 20)).containsExactlyInAnyOrderElementsOf(upTo(60));
        assertThat(read(source(tables, "whole").startingAt(Instant.parse("2026-03-29T02:30:01Z")), 20))
                .containsExactlyInAnyOrderElementsOf(upTo(60).subList(49, 60));
        try (var kit = SourceKit.of(source(tables, "whole").readAhead(16_000)).batch(13)) {
            kit.step();
            assertThat(kit.positions().toString()).contains("keyColumns=[code, n]");
            assertThat(kit.run()).containsExactlyInAnyOrderElementsOf(upTo(60));
        }
    }

    /** Stored positions rely on these shares, whether the database or the source computes them. */
    @ParameterizedTest
    @EnumSource(Database.class)
    @Slow
    void followingPartitionsHaveTheSameSharesEverywhere(Database database) throws SQLException {
        var tables = database.fresh();
        tables.run("CREATE TABLE t (n int, id bigint, at " + timeType(database, 6) + ")");
        insert(tables, 12, n -> "%d, '1970-01-01 00:00:%02d.000001'".formatted(-n, n));
        var shares = List.of(List.of(3L, 4L, 5L, 8L, 9L, 10L), List.of(1L, 2L, 6L, 7L, 11L, 12L));
        for (var column : List.of("id", "at")) {
            var source = source(tables, column).partitions(2).following(OFTEN);
            for (int index = 0; index < 2; index++) {
                try (var partition = new OpenPartition<>(source, "" + index, Optional.empty())) {
                    partition.pollUntilCaughtUp();
                    assertThat(partition.values).as(column).containsExactlyInAnyOrderElementsOf(shares.get(index));
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Database.class)
    @Slow
    void tableAndQueryAreFollowedFromEmpty(Database database) throws SQLException {
        var tables = database.fresh();
        tables.run("CREATE TABLE t (n integer PRIMARY KEY)");
        var query = JdbcSource.ofQuery(
                tables.database(), "SELECT n, -n AS m FROM t WHERE n % 2 = 0 -- even\n;", "n", row -> row.getLong("m"));
        try (var all = new OpenPartition<>(source(tables, "n").following(OFTEN));
                var even = new OpenPartition<>(query.lag(Duration.ZERO).following(OFTEN))) {
            all.pollUntilCaughtUp();
            even.pollUntilCaughtUp();
            for (int n = 1; n <= 8; n++) {
                tables.run(n == 7 ? "ALTER TABLE t ADD note text" : "SELECT 1", "INSERT INTO t (n) VALUES (" + n + ")");
                all.pollUntilCount(n);
                even.pollUntilCount(n / 2);
            }
            assertThat(all.values).isEqualTo(upTo(8));
            assertThat(even.values).containsExactly(-2L, -4L, -6L, -8L);
        }
    }

    @ParameterizedTest
    @EnumSource(Database.class)
    @Slow
    void missingColumnAndRefusedRowAreRecognised(Database database) throws SQLException {
        var tables = database.fresh();
        tables.run("CREATE TABLE t (n int CHECK (n > 0))");
        assertThatThrownBy(() -> read(source(tables, "nothing"), 1))
                .isInstanceOf(PermanentFailure.class)
                .hasMessageContaining("nothing");
        assertThatThrownBy(() -> tables.run("INSERT INTO t VALUES (0)"))
                .isInstanceOfSatisfying(SQLException.class, e -> {
                    assertThat(DatabaseException.isCausedByRow(e)).isTrue();
                    assertThat(DatabaseException.isTransient(e)).isFalse();
                });
    }

    @Test
    @Slow
    void mariaDbReadsDatesAndDecimalsAndRefusesZeroDates() throws SQLException {
        var tables = Database.MARIADB.fresh();
        tables.run("CREATE TABLE t (n decimal(10, 0), day date, KEY (day))");
        insert(tables, 3, n -> "'2020-01-0" + n + "'");
        assertThat(read(source(tables, "n"), 1)).isEqualTo(upTo(3));
        assertThat(read(source(tables, "day"), 1)).isEqualTo(upTo(3));
        tables.run("INSERT INTO t VALUES (4, '0000-00-00')");
        assertThatThrownBy(() -> read(source(tables, "day"), 1))
                .isInstanceOf(PermanentFailure.class)
                .hasMessageContaining("column \"day\", which has the value '0000-00-00'");
    }

    @Test
    void sqliteTimesInAnotherFormatAreRefusedWithAQueryThatWorks() throws SQLException {
        var tables = Database.SQLITE.fresh();
        tables.run("CREATE TABLE t (n int, at text)");
        insert(tables, 3, n -> "'2020-01-01T00:00:0" + n + ".5Z'");
        var conversion = "strftime('%Y-%m-%d %H:%M:%f', ";
        assertThatThrownBy(() -> read(source(tables, "at"), 1))
                .isInstanceOf(PermanentFailure.class)
                .hasMessageContaining("which has the value '2020-01-01T00:00:03.5Z'")
                .hasMessageContaining(conversion);
        var converted = JdbcSource.ofQuery(
                tables.database(), "SELECT n, " + conversion + "at) AS at FROM t", "at", row -> row.getLong("n"));
        assertThat(read(converted.lag(Duration.ZERO), 1)).isEqualTo(upTo(3));
    }

    @Test
    void otherDatabaseIsReadWithStandardSqlToTheNanosecond() throws SQLException {
        var h2 = new JdbcDataSource();
        h2.setUrl("jdbc:h2:mem:source;DB_CLOSE_DELAY=-1;DATABASE_TO_LOWER=TRUE");
        var tables = new Tables("source", h2);
        tables.run("CREATE TABLE t (n int PRIMARY KEY, at timestamp(9), since date)");
        insert(tables, 60, n -> "'2020-01-01 00:00:00.%09d', '2020-01-0%d'".formatted(n * 300, 1 + n / 40));
        for (var column : List.of("n", "at", "since")) {
            assertThat(read(source(tables, column).readAhead(4_000), 7))
                    .as(column)
                    .isEqualTo(upTo(60));
            assertThat(read(source(tables, column).partitions(2), 7)).containsExactlyInAnyOrderElementsOf(upTo(60));
        }
        assertThat(read(source(tables, "n").partitions(2).following(OFTEN), 7))
                .containsExactlyInAnyOrderElementsOf(upTo(60));
        tables.run("SHUTDOWN");
    }
}
