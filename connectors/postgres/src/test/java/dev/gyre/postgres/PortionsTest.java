package dev.gyre.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.jdbc.JdbcMirror;
import dev.gyre.jdbc.JdbcSink;
import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.connector.ReadAhead;
import dev.gyre.testsupport.Slow;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/** Tests that work which grows with a table is divided. The heap of this module's tests has 256 MB. */
@Slow
@Timeout(300)
class PortionsTest {
    record Page(int id, String body) {}

    private static final int READ_AHEAD_BYTES = 2 << 20;

    private final TestDatabase database = TestDatabase.create();
    private final List<RowEvent> events = new ArrayList<>();
    private Optional<Object> position = Optional.empty();

    PortionsTest() {
        database.createTable("id INT PRIMARY KEY, body TEXT");
    }

    @AfterEach
    void dropDatabase() {
        database.close();
    }

    private void insert(int from, int to, int bytes) {
        database.run(
                "INSERT INTO t SELECT n, repeat('x', %d) FROM generate_series(%d, %d) n".formatted(bytes, from, to));
    }

    /** Resumes the source, and stops it when it is done or needs a snapshot. Returns how many events of a kind it has emitted. */
    private long runUntilSnapshot(String version, RowEvent.Kind kind, Predicate<Position> isDone, boolean commits) {
        var table = new Selection("t", new RowType(Page.class), true, version);
        var capture = new Capture(database.url(), Map.of(), List.of(table), database.name(), false, Set.of());
        var source = new CaptureSource<RowEvent>(capture, Envelope.Form.BARE, ReadAhead.ofBytes(READ_AHEAD_BYTES));
        var out = new Output<RowEvent>() {
            @Override
            public void emit(RowEvent event) {
                events.add(event);
            }

            @Override
            public void emit(RowEvent event, long time) {
                emit(event);
            }
        };
        events.clear();
        try (var partition = source.open("changes", position)) {
            TestDatabase.await(() -> {
                boolean waits = source.hasUnsavedStart();
                while (partition.isReady()) {
                    partition.poll(out, 100);
                }
                partition.poll(out, 1);
                position = Optional.of(partition.position());
                if (commits) {
                    partition.committed(position.get());
                }
                return (waits && !commits) || isDone.test(Position.parse(position.get()));
            });
        }
        database.awaitFreeSlot();
        return events.stream().filter(event -> event.kind() == kind).count();
    }

    /** Loads 3 MB, and reads another 3 MB from the log. */
    private void fill() {
        insert(1, 300, 10_000);
        runUntilSnapshot("", RowEvent.Kind.PUT, at -> !at.isLoading(), true);
        insert(301, 600, 10_000);
        long end = database.end();
        runUntilSnapshot("", RowEvent.Kind.PUT, at -> at.lsn() >= end, true);
    }

    @Test
    void replayContinuesAtItsPortionAfterEachRestart() {
        fill();
        Predicate<Position> isReplayed =
                at -> !at.tables().getFirst().kept().orElseThrow().needsReplay("1");
        var buckets = new ArrayList<String>();
        while (!isReplayed.test(Position.parse(position.orElseThrow()))) {
            assertThat(runUntilSnapshot("1", RowEvent.Kind.REPLAY, isReplayed, false))
                    .isBetween(1L, RowEvent.BUCKETS / 5L);
            events.forEach(event -> buckets.add(event.bucket()));
        }
        assertThat(buckets).hasSize(RowEvent.BUCKETS).doesNotHaveDuplicates();
    }

    @Test
    void deletionsOfAnEmptiedTableWaitForSnapshots() {
        fill();
        database.run("TRUNCATE t");
        assertThat(runUntilSnapshot("", RowEvent.Kind.SWEEP, at -> false, false))
                .isBetween(1L, RowEvent.BUCKETS / 5L);
        assertThat(runUntilSnapshot("", RowEvent.Kind.SWEEP, at -> !at.isLoading(), true))
                .isEqualTo(RowEvent.BUCKETS);
    }

    @Test
    void mirrorLoadsLargeRowsThatExceedTheHeap(@TempDir Path folder) throws InterruptedException {
        insert(-50_000, 0, 0); // which get the source all the credit that there is
        insert(1, 3000, 100_000);
        try (var copy = TestDatabase.create()) {
            copy.createTable("id INT PRIMARY KEY, body TEXT");
            var target = new PGSimpleDataSource();
            target.setUrl(copy.url());
            var mirror = JdbcMirror.of(
                    Page.class, JdbcSink.upserts(target, "t", "id", Page::id).column("body", Page::body));
            var source = database.source(Page.class);
            var job = Job.named(
                    "pages", flow -> mirror.write("copy", source.transactions(flow.types(Page.class), "pages")));
            try (var running = LocalJob.start(job, JobSettings.workers(2).withDataDir(folder))) {
                TestDatabase.awaitSlowly(
                        () -> running.failure().isPresent() || copy.number("SELECT count(*) FROM t") > 50_000);
                assertThat(running.failure()).isEmpty();
            }
            assertThat(copy.number("SELECT sum(length(body)) FROM t")).isEqualTo(300_000_000);
        }
    }
}
