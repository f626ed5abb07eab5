package dev.gyre.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.stream.api.Change;
import dev.gyre.testsupport.Program;
import dev.gyre.testsupport.Slow;
import java.util.Optional;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Resets a server to a copy of its disk, and lets its log grow past the position of a stopped source. */
@Slow
@Timeout(120)
class RestoredDiskTest {
    record Item(int id) {}

    private static final String GROW = "INSERT INTO other SELECT generate_series(1, 20000)";

    /** What the source reads after the disk was copied. */
    enum Lost {
        A_CHANGE("lacks a transaction"),
        A_LOADED_ROW("lacks a transaction"),
        ONLY_OTHER_TABLES("has changes at a position");

        private final String evidence;

        Lost(String evidence) {
            this.evidence = evidence;
        }
    }

    private static TestDatabase database(Program version) {
        var database = TestDatabase.create(version);
        database.createTable("id INT PRIMARY KEY");
        database.run("CREATE TABLE other (id INT); INSERT INTO t VALUES (1)");
        return database;
    }

    @ParameterizedTest
    @CsvSource({"POSTGRES, A_CHANGE", "POSTGRES_18, A_LOADED_ROW", "POSTGRES_18, ONLY_OTHER_TABLES"})
    void sourceStopsIfTheLogWasReplaced(Program version, Lost lost) throws Exception {
        try (var database = database(version)) {
            Object position;
            Standby copy;
            try (var reading = new Reading<>(database.source(Item.class))) {
                reading.next(Integer.MAX_VALUE, 1);
                copy = Standby.of(database);
                database.run(lost == Lost.ONLY_OTHER_TABLES ? GROW : "INSERT INTO t VALUES (2)");
                reading.next(Integer.MAX_VALUE, database.end());
                position = reading.partition().position();
            }
            if (lost == Lost.A_LOADED_ROW) {
                database.awaitFreeSlot();
                try (var reading = new Reading<>(database.source(Item.class))) {
                    reading.next(1);
                    position = reading.partition().position();
                }
            }
            copy.restoreDisk();
            database.run("INSERT INTO t VALUES (3)", GROW, GROW, "INSERT INTO t VALUES (4)");

            try (var reading = new Reading<>(database.source(Item.class), Optional.of(position))) {
                assertThatThrownBy(() -> reading.next(1)).hasMessageContainingAll("[changes-lost]", lost.evidence);
            }
        }
    }

    /** A crash takes the slot back to its last checkpoint, just as a restored disk does. */
    @ParameterizedTest
    @CsvSource({"POSTGRES", "POSTGRES_18"})
    void sourceContinuesIfTheDiskHasAllThatItHasRead(Program version) throws Exception {
        try (var database = database(version)) {
            Object position;
            try (var reading = new Reading<>(database.source(Item.class))) {
                reading.next(1);
                database.run("INSERT INTO t VALUES (2)", GROW);
                reading.next(Integer.MAX_VALUE, database.end());
                position = reading.partition().position();
            }
            var copy = Standby.of(database);
            database.run("INSERT INTO t VALUES (3)");
            copy.restoreDisk();
            database.run("INSERT INTO t VALUES (4)");

            try (var reading = new Reading<>(database.source(Item.class), Optional.of(position))) {
                assertThat(reading.next(1)).containsExactly(Change.insert(new Item(4)));
            }
        }
    }
}
